package dev.waggle.manager.core.state.decision;

import java.util.Optional;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/**
 * A write that a follower forwards to the leader. If the connection breaks before the response, the
 * follower retries, possibly with the next leader. The id ensures that it is applied once.
 *
 * @param id chosen at random by the forwarding manager
 * @param repeated whether it may have been sent before
 */
public record ForwardedRequest(String id, boolean repeated) {
  private static final String REPEATED = " repeated";
  private static final Pattern FORM = Pattern.compile("([0-9a-z-]{1,40})(" + REPEATED + ")?");

  /** Parses the header value; empty if it is malformed. */
  public static Optional<ForwardedRequest> parse(String text) {
    Matcher matcher = FORM.matcher(text);
    return matcher.matches()
        ? Optional.of(new ForwardedRequest(matcher.group(1), matcher.group(2) != null))
        : Optional.empty();
  }

  /** The form that {@link #parse} reads. */
  public String text() {
    return repeated ? id + REPEATED : id;
  }

  public ForwardedRequest asRetry() {
    return new ForwardedRequest(id, true);
  }

  /** The n-th write of a request that makes several; the first is the request itself. */
  public ForwardedRequest part(int n) {
    return n == 0 ? this : new ForwardedRequest(id + "-" + n, repeated);
  }
}

package dev.waggle.manager.core.commands.session;

import dev.waggle.model.id.ConsoleSessionId;
import dev.waggle.model.object.ConsoleRole;
import dev.waggle.model.object.ConsoleSession;
import java.util.List;
import java.util.Optional;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import java.util.stream.Stream;

/**
 * Which session made which link. A session names all its makers, so the chain holds also when those
 * in its middle have expired or signed out.
 */
public final class Makers {
  /** Makers that one session may have. */
  static final int MOST = 16;

  /** What the history's column holds. */
  private static final int LONGEST_ACTOR = 200;

  private static final Pattern PERSON =
      Pattern.compile(
          "(%1$s)(?: \\(by (%1$s)(?: via %1$s)?\\))? @ .*".formatted(ConsoleSession.NAME));

  private Makers() {}

  /** The link with the makers that it has if this session makes it. */
  static ConsoleSession through(ConsoleSession maker, ConsoleSession link) {
    return link.withMakers(
            Optional.of(Stream.concat(of(maker).stream(), Stream.of(maker.id())).toList()))
        .withMakersLost(isUntraced(maker) ? Optional.of(true) : Optional.empty());
  }

  /** The stored makers of a session, the first one first. */
  public static List<ConsoleSessionId> of(ConsoleSession session) {
    return session.makers().orElse(List.of());
  }

  /**
   * The links and sessions that end with a session. One whose makers are not all known ends with
   * each administrator's session that may have made it.
   *
   * @param maker the session with that id, unless it is gone
   */
  public static List<ConsoleSession> madeBy(
      ConsoleSessionId id, Optional<ConsoleSession> maker, Stream<ConsoleSession> all) {
    List<ConsoleSession> others = all.filter(one -> !one.id().equals(id)).toList();
    // All that is known of a session that is gone: whoever made a link was an administrator.
    boolean madeAny = others.stream().anyMatch(one -> of(one).contains(id));
    return others.stream()
        .filter(
            one ->
                of(one).contains(id)
                    || isUntraced(one) && maker.map(it -> mayHaveMade(it, one)).orElse(madeAny))
        .toList();
  }

  private static boolean mayHaveMade(ConsoleSession maker, ConsoleSession one) {
    return maker.isOpened()
        && maker.role() == ConsoleRole.ADMINISTRATOR
        && maker.createdMillis() <= one.createdMillis();
  }

  /** Whether a person whose session it does not name had a part in making it. */
  public static boolean isUntraced(ConsoleSession session) {
    return session.makersLost().orElse(false)
        || session.makers().isEmpty() && !session.createdBy().startsWith("uid ");
  }

  /**
   * The person as the history names them: {@code bob (by anna) @ host1}, and further down {@code
   * carl (by anna via bob) @ host1}. The first maker always stays, because only the API socket
   * chose that name.
   *
   * @param actor as the gate names the session's person
   */
  static String named(String actor, ConsoleSession session) {
    Matcher maker = PERSON.matcher(session.createdBy());
    if (!maker.matches()) {
      return actor;
    }
    if (maker.group(2) == null) {
      return by(actor, maker.group(1));
    }
    String both = by(actor, maker.group(2) + " via " + maker.group(1));
    return both.length() <= LONGEST_ACTOR ? both : by(actor, maker.group(2));
  }

  private static String by(String actor, String makers) {
    return actor.replace(" @ ", " (by " + makers + ") @ ");
  }
}

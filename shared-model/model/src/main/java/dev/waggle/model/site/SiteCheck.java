package dev.waggle.model.site;

import dev.waggle.model.meta.ApiNamed;
import dev.waggle.model.meta.OpenEnum;
import java.time.Duration;
import java.util.List;
import java.util.Optional;

/**
 * What a stack's sites answer after a rollout.
 *
 * @param waitSeconds the longest that the client may still have to ask
 * @param unchecked the changed services of which only the start is known
 */
public record SiteCheck(List<Result> sites, long waitSeconds, Optional<List<String>> unchecked) {
  /**
   * @param id chosen by the client, and the same in each repeat: the grace period begins with it
   * @param changed whether the client has stored or followed this rollout
   * @param started the services that the client has just started or restarted
   * @param timeoutSeconds what was left of the command's time when it first asked
   */
  public record Request(
      long revision,
      String id,
      boolean changed,
      List<String> started,
      Optional<Long> timeoutSeconds) {
    private static final long DEFAULT_SECONDS = 600;
    private static final long MAX_SECONDS = 86_400;

    public Request(long revision, String id, boolean changed, List<String> started) {
      this(revision, id, changed, started, Optional.empty());
    }

    /** How long a task may take to listen. */
    public Duration timeout() {
      return Duration.ofSeconds(
          Math.max(0, Math.min(timeoutSeconds.orElse(DEFAULT_SECONDS), MAX_SECONDS)));
    }
  }

  public record Result(SiteStatus site, Outcome outcome) {}

  public enum Outcome implements OpenEnum, ApiNamed {
    /** It has a fault or was not checked, but the deploy is not known to have broken it. */
    WARNING,
    PASSED,
    /** Ask again. */
    PENDING,
    /** The revision has failed, and is no default target of a rollback. */
    FAILED,
    /** The site answers, but a new task still listens nowhere. That is no verdict. */
    TIMED_OUT
  }

  public List<SiteStatus> with(Outcome outcome) {
    return sites.stream().filter(one -> one.outcome() == outcome).map(Result::site).toList();
  }
}

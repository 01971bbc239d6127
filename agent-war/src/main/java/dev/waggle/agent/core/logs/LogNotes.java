package dev.waggle.agent.core.logs;

import dev.waggle.protocol.logs.LogOrigin;
import dev.waggle.protocol.logs.LogRules;
import dev.waggle.protocol.logs.LogTime;
import java.time.Instant;
import java.util.List;
import java.util.Optional;
import java.util.stream.Stream;

/** What a node stores beside its kept logs: the leader's last rules, and the gaps to warn of. */
public record LogNotes(LogRules rules, List<Gap> gaps) {
  public static final LogNotes NONE = new LogNotes(LogRules.DEFAULT, List.of());

  /**
   * Lines of the service up to this time are missing, although they have not expired.
   *
   * @param forSpace whether they were dropped for lack of space; else they could not be read
   * @param rotated true if the engine had dropped them before the copy
   */
  public record Gap(
      String stack, String service, long untilNanos, boolean forSpace, Optional<Boolean> rotated) {
    public static Gap of(LogOrigin origin, long untilNanos, boolean forSpace) {
      return new Gap(origin.stack(), origin.service(), untilNanos, forSpace, Optional.empty());
    }

    public static Gap ofRotation(LogOrigin origin, long untilNanos) {
      return new Gap(origin.stack(), origin.service(), untilNanos, false, Optional.of(true));
    }

    boolean isLike(Gap other) {
      return stack.equals(other.stack)
          && service.equals(other.service)
          && rotated.equals(other.rotated);
    }
  }

  public LogNotes {
    gaps = List.copyOf(gaps);
  }

  public LogNotes withGap(LogOrigin origin, long untilNanos, boolean forSpace) {
    return withGap(Gap.of(origin, untilNanos, forSpace));
  }

  public LogNotes withGap(Gap added) {
    if (gaps.stream()
        .anyMatch(gap -> gap.isLike(added) && gap.untilNanos() >= added.untilNanos())) {
      return this;
    }
    return new LogNotes(
        rules,
        Stream.concat(gaps.stream().filter(gap -> !gap.isLike(added)), Stream.of(added)).toList());
  }

  /** Forgets the gaps whose lines would be gone by now anyway. */
  public LogNotes under(LogRules next, Instant now) {
    return new LogNotes(
        next,
        gaps.stream()
            .filter(gap ->
                next.keep()
                    && gap.untilNanos() >= LogTime.nanos(now.minus(next.maxAge()))
                    && !next.isDeleted(gap.stack(), Instant.EPOCH.plusNanos(gap.untilNanos())))
            .toList());
  }
}

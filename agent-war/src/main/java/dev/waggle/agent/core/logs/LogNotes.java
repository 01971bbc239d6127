package dev.waggle.agent.core.logs;

import dev.waggle.protocol.logs.LogOrigin;
import dev.waggle.protocol.logs.LogRules;
import dev.waggle.protocol.logs.LogTime;
import java.time.Instant;
import java.util.List;
import java.util.stream.Stream;

/** What a node stores beside its kept logs: the leader's last rules, and the gaps to warn of. */
public record LogNotes(LogRules rules, List<Gap> gaps) {
  public static final LogNotes NONE = new LogNotes(LogRules.DEFAULT, List.of());

  /**
   * Lines of the service up to this time are missing, although they have not expired.
   *
   * @param forSpace whether they were dropped for lack of space; else they could not be read
   */
  public record Gap(String stack, String service, long untilNanos, boolean forSpace) {
    boolean isOf(LogOrigin origin) {
      return stack.equals(origin.stack()) && service.equals(origin.service());
    }
  }

  public LogNotes {
    gaps = List.copyOf(gaps);
  }

  public LogNotes withGap(LogOrigin origin, long untilNanos, boolean forSpace) {
    if (gaps.stream().anyMatch(gap -> gap.isOf(origin) && gap.untilNanos() >= untilNanos)) {
      return this;
    }
    return new LogNotes(
        rules,
        Stream.concat(
                gaps.stream().filter(gap -> !gap.isOf(origin)),
                Stream.of(new Gap(origin.stack(), origin.service(), untilNanos, forSpace)))
            .toList());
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

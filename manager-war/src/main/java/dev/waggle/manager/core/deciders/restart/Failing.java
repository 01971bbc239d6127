package dev.waggle.manager.core.deciders.restart;

import dev.waggle.model.meta.Words;
import dev.waggle.model.task.Failures;
import java.time.Instant;
import java.util.Comparator;
import java.util.List;
import java.util.Optional;

/**
 * The slots of a service that keep failing, by the rule of {@link
 * dev.waggle.manager.core.deciders.restart.CrashLoop}.
 *
 * @param failures the total number of failures in these slots
 * @param since the time of the first failure
 */
public record Failing(int slots, long failures, Instant since) {
  public static Optional<Failing> of(List<Failures> loops) {
    return loops.stream()
        .map(Failures::since)
        .min(Comparator.naturalOrder())
        .map(first ->
            new Failing(loops.size(), loops.stream().mapToLong(Failures::count).sum(), first));
  }

  /** Returns a text such as "1 of 3 tasks keeps failing (5 times): exit status 3". */
  public String text(long wanted, Optional<String> cause) {
    return Words.of(slots, Math.max(slots, wanted), "task", "keeps failing", "keep failing")
        + " ("
        + failures
        + " times)"
        + cause.map(why -> ": " + why).orElse("");
  }
}

package dev.waggle.model.usage;

import java.util.OptionalLong;
import java.util.function.Function;

/**
 * What a task or machine uses, in the units of reservations. Empty is unknown, never 0.
 *
 * @param nanoCpus the mean since the sample before: 1,000,000,000 is one processor
 * @param memoryBytes without inactive file cache, as {@code docker stats} counts it
 */
public record Use(OptionalLong nanoCpus, OptionalLong memoryBytes) {
  public static final Use UNKNOWN = new Use(OptionalLong.empty(), OptionalLong.empty());

  public static Use of(long nanoCpus, long memoryBytes) {
    return new Use(OptionalLong.of(nanoCpus), OptionalLong.of(memoryBytes));
  }

  public static Use by(Function<Measure, OptionalLong> amount) {
    return new Use(amount.apply(Measure.CPU), amount.apply(Measure.MEMORY));
  }
}

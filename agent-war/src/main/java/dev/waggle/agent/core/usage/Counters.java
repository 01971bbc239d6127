package dev.waggle.agent.core.usage;

import java.util.OptionalLong;

/**
 * One reading of a task or machine. Empty is unknown.
 *
 * @param atNanos on the monotonic clock
 * @param cpuNanos processor time since some fixed moment
 */
public record Counters(long atNanos, OptionalLong cpuNanos, OptionalLong memoryBytes) {
  /** Subtracts the inactive file cache, unless it is larger: the two are not read atomically. */
  public static Counters ofCgroup(
      long atNanos, OptionalLong cpuNanos, OptionalLong charged, long inactiveFiles) {
    return new Counters(
        atNanos,
        cpuNanos,
        charged.stream().map(all -> inactiveFiles < all ? all - inactiveFiles : all).findAny());
  }
}

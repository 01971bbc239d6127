package dev.waggle.model.task;

import java.time.Instant;

/**
 * The failures in a row that led to a task. Each task hands them to its successor, because the
 * failed tasks may be reaped at once. Only reports depend on it, so an older manager may drop it.
 *
 * @param since the leader's wall clock at the first one, for show
 * @param error of the last one, as viewers may read it
 * @param steadyMillis how long the task must run to have recovered
 * @param recovered whether the leader has seen it run for so long
 */
public record Failures(
    long count, Instant since, String error, long steadyMillis, boolean recovered) {
  public static final long SHORTEST_STEADY_MILLIS = 30_000;

  /** A task that has run so long begins a new count when it fails. */
  public static final long LONGEST_STEADY_MILLIS = 600_000;

  public static Failures first(Instant at, String error) {
    return new Failures(1, at, error, SHORTEST_STEADY_MILLIS, false);
  }

  /** Whether the slot has failed more than once, and has not recovered since. */
  public boolean isLoop() {
    return count > 1 && !recovered;
  }

  public Failures asRecovered() {
    return new Failures(count, since, "", steadyMillis, true);
  }
}

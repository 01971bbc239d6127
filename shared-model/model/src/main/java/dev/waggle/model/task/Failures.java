package dev.waggle.model.task;

import java.time.Instant;

/**
 * The consecutive failures that preceded a task. Each task passes them to its successor, because
 * failed tasks may be reaped at once.
 *
 * @param since the leader's wall clock at the first failure, for display
 * @param error the last failure's error, redacted for viewers
 * @param steadyMillis how long the task must run to count as recovered
 * @param recovered whether the leader has seen it run that long
 */
public record Failures(
    long count, Instant since, String error, long steadyMillis, boolean recovered) {
  public static final long MIN_STEADY_MILLIS = 30_000;

  /** A task that fails after running this long starts a new count. */
  public static final long MAX_STEADY_MILLIS = 600_000;

  public static Failures first(Instant at, String error) {
    return new Failures(1, at, error, MIN_STEADY_MILLIS, false);
  }

  /** Whether the slot has failed more than once, and has not recovered since. */
  public boolean isCrashLoop() {
    return count > 1 && !recovered;
  }

  public Failures asRecovered() {
    return new Failures(count, since, "", steadyMillis, true);
  }
}

package dev.waggle.model.task;

import java.time.Instant;

/**
 * The failures in a row that led to a task. Each task hands them to its successor, because the
 * failed tasks may be reaped at once. Only reports depend on it, so an older manager may drop it.
 *
 * @param since the leader's wall clock at the first one, for show
 * @param error of the last one, without a health check's output; it may quote the spec
 * @param steadyMillis how long the task must run to have recovered
 * @param recovered whether the leader has seen it run for so long
 */
public record Failures(
    long count, Instant since, String error, long steadyMillis, boolean recovered) {
  /** Whether the slot has failed more than once, and has not recovered since. */
  public boolean isLoop() {
    return count > 1 && !recovered;
  }

  public Failures asRecovered() {
    return new Failures(count, since, "", steadyMillis, true);
  }
}

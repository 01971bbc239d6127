package dev.waggle.model.object.service;

import io.soabase.recordbuilder.core.RecordBuilder;
import java.util.Optional;
import java.util.OptionalLong;

/**
 * Tracks a task that a rolling update created: until it runs or ends, and then for the monitor
 * period. Times are cluster time in milliseconds.
 *
 * @param run the number of the {@link UpdateRun} that the task counts for
 * @param ranAtMillis when the task was first seen running, and not provisional
 * @param endedAtMillis when it was first seen to have exited; empty if it was told to stop before
 * @param mayComplete whether exit status 0 may be intended: the task replaces no running task, or
 *     is part of a rollback. Empty from versions up to 0.2
 */
@RecordBuilder
public record MonitorPeriod(
    long run, OptionalLong ranAtMillis, OptionalLong endedAtMillis, Optional<Boolean> mayComplete)
    implements MonitorPeriodBuilder.With {
  public static MonitorPeriod of(long run) {
    return new MonitorPeriod(run, OptionalLong.empty(), OptionalLong.empty(), Optional.empty());
  }

  /** Whether the task has neither run nor ended yet. */
  public boolean isPending() {
    return ranAtMillis.isEmpty() && endedAtMillis.isEmpty();
  }

  public MonitorPeriod withRanAtMillis(long millis) {
    return withRanAtMillis(OptionalLong.of(millis));
  }

  public MonitorPeriod withEndedAtMillis(long millis) {
    return withEndedAtMillis(OptionalLong.of(millis));
  }
}

package dev.waggle.manager.core.reading.health;

import dev.waggle.manager.core.deciders.orchestrator.TaskStaleness;
import dev.waggle.manager.core.rules.diagnosis.Attempt;
import dev.waggle.manager.core.state.ClusterState;
import dev.waggle.manager.core.state.slot.TaskSlot;
import dev.waggle.model.object.Service;
import dev.waggle.model.object.Task;
import dev.waggle.model.object.service.UpdateState;
import dev.waggle.model.object.service.UpdateStatus;
import java.time.Instant;
import java.util.Optional;

/**
 * How far a rolling update is.
 *
 * @param state as Docker names it
 * @param done slots whose task of the wanted spec runs
 */
public record UpdateProgress(
    String state, long done, long total, String text, Optional<Instant> since) {
  /** Returns the progress; empty if there is no update, or it completed successfully. */
  public static Optional<UpdateProgress> of(ClusterState state, ServiceHealth service) {
    return service
        .diagnosis()
        .update()
        .filter(status -> status.state() != UpdateState.COMPLETED)
        .map(status -> of(state, service, status));
  }

  private static UpdateProgress of(ClusterState state, ServiceHealth service, UpdateStatus status) {
    long total = service.replicas().wanted();
    long done =
        Math.min(
            total,
            service.replicas().inPhase(Attempt.Phase.RUNS).stream()
                .filter(attempt -> isUpToDate(state, service.service(), attempt.task()))
                .map(attempt -> TaskSlot.of(service.service(), attempt.task()))
                .distinct()
                .count());
    String count = done + " of " + total + " replaced" + service.diagnosis().progressText();
    String text =
        switch (status.state()) {
          case UPDATING, COMPLETED -> count;
          case PAUSED -> "Paused, " + count;
          case ROLLBACK_STARTED -> "Rolling back, " + count;
          case ROLLBACK_PAUSED -> "Rollback paused, " + count;
          case ROLLBACK_COMPLETED -> "Rolled back";
        };
    return new UpdateProgress(
        status.state().apiName(), done, total, text, status.completedAt().or(status::startedAt));
  }

  private static boolean isUpToDate(ClusterState state, Service service, Task task) {
    return !TaskStaleness.isDirty(state, service, task);
  }
}

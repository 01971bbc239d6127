package dev.waggle.manager.core.deciders.update;

import dev.waggle.manager.core.deciders.restart.RestartRule;
import dev.waggle.manager.core.rules.write.Statuses;
import dev.waggle.manager.core.state.ClusterState;
import dev.waggle.manager.core.state.Draft;
import dev.waggle.manager.core.state.decision.DecisionContext;
import dev.waggle.manager.core.state.slot.DesiredState;
import dev.waggle.model.object.Service;
import dev.waggle.model.object.Task;
import dev.waggle.model.object.service.UpdateRun;
import dev.waggle.model.object.service.UpdateState;
import dev.waggle.model.spec.service.FailureAction;
import java.util.List;
import java.util.Optional;

/** Retries a service's failed spec. Keeps the previous spec, and up-to-date tasks that run. */
public final class UpdateRetry {
  private UpdateRetry() {}

  public static void begin(Draft draft, Service service, DecisionContext context) {
    List<SlotUpdate> failedSlots =
        SlotUpdate.of(draft, context, service).stream()
            .filter(slot ->
                !slot.isDirty()
                    && slot.currentTasks().stream()
                        .noneMatch(task ->
                            (task.status().isConfirmedRunning() && DesiredState.isWanted(task))
                                || isDone(draft.state(), task)))
            .toList();
    if (!service.isUpdatePaused()
        && UpdateRules.of(service).failureAction() != FailureAction.CONTINUE) {
      // No update has failed, so start none: its failure could roll back to a very old spec.
      failedSlots.stream()
          .filter(slot -> slot.currentTasks().stream().noneMatch(DesiredState::isWanted))
          .forEach(slot -> slot.catchUp(draft, context));
      return;
    }
    boolean wasRollback =
        service
            .updateStatus()
            .filter(status -> status.state() == UpdateState.ROLLBACK_PAUSED)
            .isPresent();
    UpdateRun run = UpdateRun.pending(service.version().index());
    Service resumed =
        (wasRollback ? Statuses.rollbackRequested(service, context) : service.withoutUpdateStatus())
            .withBookkeeping(service.bookkeeping().withUpdateRun(Optional.of(run)));
    draft.put(resumed);
    // Retry the failed slots first, or each retry would take another healthy slot down.
    failedSlots.forEach(slot -> slot.retry(draft, context, run, UpdateRules.of(resumed)));
  }

  /** Whether the task exited with 0, and neither its policy nor an update sees a failure. */
  public static boolean isDone(ClusterState state, Task task) {
    return task.bookkeeping().monitorPeriod().isPresent()
        ? MonitoredTasks.isDone(state, task)
        : RestartRule.hasCompletedAsIntended(state, task);
  }
}

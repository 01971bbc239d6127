package dev.waggle.manager.core.deciders.update;

import dev.waggle.manager.core.deciders.restart.RestartRule;
import dev.waggle.manager.core.state.ClusterState;
import dev.waggle.manager.core.state.Draft;
import dev.waggle.manager.core.state.decision.DecisionContext;
import dev.waggle.manager.core.state.slot.DesiredState;
import dev.waggle.model.object.Service;
import dev.waggle.model.object.Task;
import dev.waggle.model.object.service.UpdateRun;
import dev.waggle.model.object.service.UpdateState;
import dev.waggle.model.spec.service.FailureAction;
import dev.waggle.model.task.TaskState;
import java.util.List;
import java.util.Optional;

/**
 * Another try with a spec that has failed. The previous spec stays, and no task that runs it stops.
 */
public final class UpdateRetry {
  private UpdateRetry() {}

  public static void begin(Draft draft, Service service, DecisionContext context) {
    List<SlotUpdate> down =
        SlotUpdate.of(draft, context, service).stream()
            .filter(
                slot ->
                    !slot.isDirty()
                        && slot.standing().stream()
                            .noneMatch(
                                task ->
                                    (task.state() == TaskState.RUNNING
                                            && DesiredState.isWanted(task))
                                        || isDone(draft.state(), task)))
            .toList();
    if (!UpdateFailure.hasPaused(service)
        && UpdateRules.of(service).failureAction() != FailureAction.CONTINUE) {
      // No update has failed. One that failed now could roll back to a spec of months ago.
      down.stream()
          .filter(slot -> slot.standing().stream().noneMatch(DesiredState::isWanted))
          .forEach(slot -> slot.catchUp(draft, context));
      return;
    }
    boolean goesBack =
        service
            .updateStatus()
            .filter(status -> status.state() == UpdateState.ROLLBACK_PAUSED)
            .isPresent();
    UpdateRun run = UpdateRun.over(service.version().index());
    Service resumed =
        (goesBack
                ? service.withUpdateStatus(SpecChange.requestedRollback(context))
                : service.withoutUpdateStatus())
            .withBookkeeping(service.bookkeeping().withUpdateRun(Optional.of(run)));
    draft.put(resumed);
    // These slots are on trial first, or each try would take another healthy one down.
    down.forEach(slot -> slot.retry(draft, context, run, UpdateRules.of(resumed)));
  }

  /**
   * Whether the task has exited with 0, and neither its policy nor an update takes that for a
   * failure.
   */
  public static boolean isDone(ClusterState state, Task task) {
    return task.bookkeeping().trial().isPresent()
        ? Trials.isDone(state, task)
        : RestartRule.hasCompletedAsIntended(state, task);
  }
}

package dev.waggle.manager.core.deciders.orchestrator;

import dev.waggle.manager.core.deciders.restart.RestartRule;
import dev.waggle.manager.core.state.ClusterState;
import dev.waggle.manager.core.state.Draft;
import dev.waggle.manager.core.state.decision.Decider;
import dev.waggle.manager.core.state.decision.DecisionContext;
import dev.waggle.manager.core.state.decision.TaskTransitions;
import dev.waggle.manager.core.state.slot.DesiredState;
import dev.waggle.manager.core.state.slot.DirtySlots;
import dev.waggle.manager.core.state.slot.TaskSlot;
import dev.waggle.model.id.NodeId;
import dev.waggle.model.id.ServiceId;
import dev.waggle.model.object.Service;
import dev.waggle.model.object.Task;
import dev.waggle.model.spec.service.RestartCondition;
import dev.waggle.model.task.TaskState;
import java.util.List;
import java.util.Optional;

/** Replaces the tasks of a job's run that have not started when another spec comes into effect. */
public final class OutdatedJobTasks implements Decider {
  private final Replacement replacement = new Replacement(new RestartRule(), new TaskFactory());

  @Override
  public void decide(Draft draft, DecisionContext context) {
    for (ServiceId id : draft.dirtyServices()) {
      draft
          .state()
          .services()
          .get(id)
          .filter(service -> service.spec().isJob())
          .ifPresent(job -> replace(draft, context, job));
    }
  }

  private void replace(Draft draft, DecisionContext context, Service job) {
    ClusterState state = draft.state();
    Service live = TaskFactory.effective(job);
    List<Task> outdated =
        DirtySlots.tasks(draft, job.id()).stream()
            .filter(task -> DesiredState.isOfThisRun(job, task) && DesiredState.isWanted(task))
            .filter(task ->
                isOutdated(state, live, task)
                    && JobProgress.mayGetTask(job, TaskSlot.of(job, task)))
            .toList();
    if (!TaskSlot.isGlobal(job)) {
      outdated.forEach(task -> replacement.replaceUnstarted(draft, context, job, task));
    } else if (!outdated.isEmpty()) {
      outdated.forEach(task -> draft.put(TaskTransitions.desired(task, TaskState.REMOVE, context)));
      // The new spec may name other nodes. The orchestrator gives them their tasks.
      List<NodeId> nodes = JobProgress.eligibleNodes(state, job);
      job.cron()
          .map(cron -> cron.withRun(cron.run().map(run -> run.withNodes(nodes))))
          .ifPresent(
              cron -> draft.put(job.withPolicyState(policy -> policy.withCron(Optional.of(cron)))));
    }
  }

  private static boolean isOutdated(ClusterState state, Service live, Task task) {
    if (task.state().isBefore(TaskState.ASSIGNED)) {
      return task.bookkeeping().specVersion() != live.bookkeeping().specVersion();
    }
    // The node may be ahead of its report, and the condition none promises one start at most.
    return task.state().isBefore(TaskState.STARTING)
        && TaskStaleness.isDirty(state, live, task)
        && !(JobProgress.mayHaveStarted(task)
            && RestartRule.conditionOf(state, task) == RestartCondition.NONE);
  }
}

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
import dev.waggle.model.id.ServiceId;
import dev.waggle.model.object.Service;
import dev.waggle.model.object.Task;
import dev.waggle.model.spec.service.ServiceMode;
import dev.waggle.model.task.TaskState;
import java.util.Collection;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.stream.Collectors;

/**
 * Creates the tasks of replicated jobs, up to {@code TotalCompletions} per run and {@code
 * MaxConcurrent} at a time. Each change of a job starts a new run. Unfinished tasks of earlier runs
 * are removed, except those of {@link Migrations}; ended ones stay as history. If a slot uses up
 * its attempts, the run continues with the other slots and ends incomplete.
 */
public final class ReplicatedJobOrchestrator implements Decider {
  private final RestartRule rule = new RestartRule();
  private final Replacement replacement = new Replacement(rule, new TaskFactory());
  private final SlotRestarter restarter =
      new SlotRestarter(
          replacement,
          service -> service.spec().modeOrDefault() instanceof ServiceMode.ReplicatedJob);

  @Override
  public void decide(Draft draft, DecisionContext context) {
    draft.dirtyServices().stream()
        .flatMap(id -> draft.state().services().get(id).stream())
        .forEach(service -> cancelObsolete(draft, context, service));
    restarter.replaceIn(draft, context);
    for (ServiceId id : draft.dirtyServices()) {
      Optional<Service> service = draft.state().services().get(id);
      if (service.isPresent()
          && service.get().spec().modeOrDefault() instanceof ServiceMode.ReplicatedJob job) {
        startTasks(draft, context, service.get(), job);
      }
    }
  }

  /** Stops the tasks of earlier runs, and the retry tasks of slots that have since completed. */
  private static void cancelObsolete(Draft draft, DecisionContext context, Service service) {
    if (!(service.spec().modeOrDefault() instanceof ServiceMode.ReplicatedJob)) {
      return;
    }
    Collection<Task> tasks = DirtySlots.tasks(draft, service.id());
    tasks.stream()
        .filter(task -> !DesiredState.isOfThisRun(service, task))
        .filter(task -> !Migrations.mayFinish(draft.state(), service, task))
        .forEach(task -> cancelEarlierRunTask(draft, context, task));
    Set<Long> completedSlots =
        ofThisRun(service, tasks).stream()
            .filter(DesiredState::isJobDone)
            .map(Task::slot)
            .collect(Collectors.toSet());
    ofThisRun(service, tasks).stream()
        .filter(task ->
            DesiredState.isWanted(task)
                && !DesiredState.isJobDone(task)
                && completedSlots.contains(task.slot()))
        .forEach(task -> draft.put(TaskTransitions.desired(task, TaskState.SHUTDOWN, context)));
  }

  /** Removes an unfinished task of an earlier run. An ended one stays, but is not restarted. */
  static void cancelEarlierRunTask(Draft draft, DecisionContext context, Task task) {
    if (!task.state().isTerminal()) {
      draft.put(TaskTransitions.desired(task, TaskState.REMOVE, context));
    } else if (DesiredState.isWanted(task) && !DesiredState.isJobDone(task)) {
      draft.put(TaskTransitions.desired(task, TaskState.SHUTDOWN, context));
    }
  }

  private static List<Task> ofThisRun(Service service, Collection<Task> tasks) {
    return tasks.stream().filter(task -> DesiredState.isOfThisRun(service, task)).toList();
  }

  private void startTasks(
      Draft draft, DecisionContext context, Service service, ServiceMode.ReplicatedJob job) {
    ClusterState state = draft.state();
    Collection<Task> tasks = state.tasksOf(service.id());
    List<Task> ofThisRun = ofThisRun(service, tasks);

    for (long slot :
        JobSlots.of(state, ofThisRun, rule, context.clusterMillis()).slotsToStart(job)) {
      TaskSlot taskSlot = TaskSlot.inSlot(slot);
      replacement.fill(draft, context, service, taskSlot, taskSlot.tasks(state, service.id()));
    }
  }
}

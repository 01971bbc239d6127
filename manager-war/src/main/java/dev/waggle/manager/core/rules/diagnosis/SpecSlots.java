package dev.waggle.manager.core.rules.diagnosis;

import dev.waggle.manager.core.deciders.data.DataAdvice;
import dev.waggle.manager.core.deciders.orchestrator.JobProgress;
import dev.waggle.manager.core.deciders.orchestrator.TaskStaleness;
import dev.waggle.manager.core.deciders.restart.CrashLoop;
import dev.waggle.manager.core.deciders.restart.RestartRule;
import dev.waggle.manager.core.deciders.restart.Workers;
import dev.waggle.manager.core.deciders.update.UpdateFailure;
import dev.waggle.manager.core.deciders.update.UpdateRetry;
import dev.waggle.manager.core.rules.text.TaskErrors;
import dev.waggle.manager.core.rules.text.Texts;
import dev.waggle.manager.core.state.ClusterState;
import dev.waggle.manager.core.state.slot.DesiredState;
import dev.waggle.manager.core.state.slot.NodeConditions;
import dev.waggle.manager.core.state.slot.TaskSlot;
import dev.waggle.model.id.NodeId;
import dev.waggle.model.object.Service;
import dev.waggle.model.object.Task;
import dev.waggle.model.task.TaskState;
import java.util.Collection;
import java.util.Comparator;
import java.util.List;
import java.util.Optional;
import java.util.Set;

/** How far the service's current spec has got in each slot. Tasks of older specs do not count. */
public final class SpecSlots {
  public static final Comparator<Task> BY_AGE =
      Comparator.<Task>comparingLong(task -> task.bookkeeping().createdAtMillis())
          .thenComparing(Task::id);

  private final ClusterState state;
  private final Service service;
  private final List<SlotState> slots;
  private final long wanted;

  /**
   * @param tasks those of the current spec, oldest first
   * @param isReady whether one of them runs, or has completed as it should
   */
  public record SlotState(List<Task> tasks, boolean isReady) {
    public Task newest() {
      return tasks.getLast();
    }
  }

  SpecSlots(ClusterState state, Service service) {
    this.state = state;
    this.service = service;
    boolean isGlobal = TaskSlot.isGlobal(service);
    Set<NodeId> eligible =
        isGlobal ? Set.copyOf(JobProgress.eligibleNodes(state, service)) : Set.of();
    this.wanted = isGlobal ? eligible.size() : service.spec().modeOrDefault().wantedTasks();
    this.slots =
        tasksBySlot(eligible).stream().map(tasks -> new SlotState(tasks, isReady(tasks))).toList();
  }

  public List<SlotState> all() {
    return slots;
  }

  public long wanted() {
    return wanted;
  }

  public long ready() {
    return Math.min(wanted, slots.stream().filter(SlotState::isReady).count());
  }

  /** Returns each slot's tasks with the current spec, oldest first. */
  private Collection<List<Task>> tasksBySlot(Set<NodeId> eligible) {
    return TaskSlot.group(
            service,
            state.tasksOf(service.id()).stream()
                .filter(task ->
                    task.desiredState() != TaskState.REMOVE
                        && DesiredState.isOfThisRun(service, task))
                .filter(
                    task -> service.spec().isJob() || !TaskStaleness.isDirty(state, service, task))
                .filter(task ->
                    !TaskSlot.isGlobal(service)
                        || task.nodeId().filter(eligible::contains).isPresent())
                .sorted(BY_AGE)
                .toList())
        .values();
  }

  private boolean isReady(List<Task> slot) {
    if (service.spec().isJob()) {
      return slot.stream().anyMatch(DesiredState::isJobDone);
    }
    return slot.stream()
            .anyMatch(task -> task.status().isConfirmedRunning() && DesiredState.isWanted(task))
        || slot.stream()
            .filter(task -> task.state().isTerminal())
            .max(BY_AGE)
            .filter(this::isDone)
            .isPresent();
  }

  private boolean isDone(Task task) {
    return (service.isUpdatePaused()
            ? UpdateRetry.isDone(state, task)
            : RestartRule.hasCompletedAsIntended(state, task))
        || Workers.hasFinishedRound(state, task)
        || (task.state() == TaskState.COMPLETE
            && RestartRule.hasEndedByItself(task)
            && service
                    .spec()
                    .taskTemplateOrEmpty()
                    .restartOrDefault()
                    .delayOrDefault()
                    .compareTo(CrashLoop.PERIODIC_DELAY)
                >= 0);
  }

  public boolean hasFailed(Task task) {
    return RestartRule.hasEndedByItself(task) && !DesiredState.isJobDone(task) && !isDone(task);
  }

  /** Returns the newest failed task, whatever its spec. */
  public Optional<Task> lastFailed() {
    return state.tasksOf(service.id()).stream().filter(this::hasFailed).max(BY_AGE);
  }

  /** Why the first task has no node or no data, or the failure that is being retried. */
  Optional<String> whyNotReady() {
    List<Task> tasks =
        slots.stream()
            .filter(slot -> !slot.isReady())
            .flatMap(slot -> slot.tasks().stream())
            .toList();
    return tasks.stream()
        .filter(
            task -> task.state().isBefore(TaskState.ASSIGNED) || DataAdvice.isBlockedByNode(task))
        .filter(DesiredState::isWanted)
        .flatMap(task ->
            task
                .status()
                .err()
                .map(err ->
                    state.specOf(task).map(spec -> TaskErrors.redact(task, err, spec)).orElse(err))
                .stream())
        .findFirst()
        .or(() ->
            slots.stream()
                .filter(slot -> !slot.isReady() && !slot.newest().status().isUnhealthy())
                .flatMap(slot -> slot.tasks().stream())
                .filter(this::hasFailed)
                .max(BY_AGE)
                .map(task -> "restarting after " + UpdateFailure.ofTask(state, task)));
  }

  /**
   * What a node is doing for the rollout. The order is fixed, so that the text changes only with
   * its subject.
   */
  Optional<String> stepOnNode() {
    return state.tasksOf(service.id()).stream()
        .filter(
            task -> task.nodeId().filter(node -> !NodeConditions.isLost(state, node)).isPresent())
        .filter(task -> !step(task).isEmpty())
        .min(Comparator.comparing(Task::state).thenComparing(Task::id))
        .flatMap(task ->
            task.nodeId()
                .flatMap(state.nodes()::get)
                .map(node -> "on " + Texts.name(node) + ": " + step(task)));
  }

  private String step(Task task) {
    if (!DesiredState.isWanted(task)) {
      return task.state() == TaskState.RUNNING ? "stopping an old task" : "";
    }
    String step =
        switch (task.state()) {
          case ASSIGNED -> "waiting for the node to take the task";
          case PREPARING -> Texts.cut(task.status().message().orElse("preparing"));
          case STARTING -> "waiting for the task to start and pass any health check";
          case RUNNING -> task.jobIteration().isPresent() ? "the job runs" : "";
          default -> "";
        };
    return step.isEmpty() ? "" : Texts.error(state, task).orElse(step);
  }
}

package dev.waggle.manager.core.deciders.orchestrator;

import dev.waggle.manager.core.deciders.restart.RestartRule;
import dev.waggle.manager.core.state.ClusterState;
import dev.waggle.manager.core.state.slot.DesiredState;
import dev.waggle.manager.core.state.slot.TaskSlot;
import dev.waggle.model.id.NodeId;
import dev.waggle.model.object.RetainedSpec;
import dev.waggle.model.object.Service;
import dev.waggle.model.object.Task;
import dev.waggle.model.policy.Policies;
import dev.waggle.model.spec.service.ServiceMode;
import dev.waggle.model.task.TaskState;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.stream.Stream;

/**
 * The progress of a job's current run, by the orchestrators' own rules.
 *
 * @param isOver no task is under way, and none will follow
 * @param failed the last task of a slot that has failed for good
 */
public record JobProgress(boolean isOver, long completed, Optional<Task> failed) {
  private static final RestartRule RULE = new RestartRule();

  public static JobProgress of(ClusterState state, Service job, long nowMillis) {
    List<Task> tasks =
        state.tasksOf(job.id()).stream()
            .filter(task -> DesiredState.isOfThisRun(job, task))
            .toList();
    Map<TaskSlot, List<Task>> taskSlots = TaskSlot.group(job, tasks);
    List<Task> unfinished =
        taskSlots.values().stream()
            .filter(attempts -> attempts.stream().noneMatch(DesiredState::isJobDone))
            .map(attempts -> SlotView.oldestFirst(attempts).get(attempts.size() - 1))
            .toList();
    Stream<TaskSlot> toFill =
        job.spec().modeOrDefault() instanceof ServiceMode.ReplicatedJob mode
            ? JobSlots.of(state, tasks, RULE, nowMillis).slotsToStart(mode).stream()
                .map(TaskSlot::inSlot)
            : eligibleNodes(state, job).stream()
                .map(TaskSlot::onNode)
                .filter(taskSlot ->
                    NodeSlot.of(job, taskSlots.getOrDefault(taskSlot, List.of()))
                        .occupants(state, job, RULE, nowMillis)
                        .isEmpty());
    boolean isOver =
        unfinished.stream().noneMatch(DesiredState::isWanted)
            && toFill.noneMatch(taskSlot -> mayGetTask(job, taskSlot));
    // A node that was drained or lost leaves a global run, and does not fail it.
    return new JobProgress(
        isOver,
        taskSlots.size() - unfinished.size(),
        unfinished.stream()
            .filter(
                task -> isOver && (!TaskSlot.isGlobal(job) || RestartRule.hasEndedByItself(task)))
            .findFirst());
  }

  /** Whether fewer tasks completed than the job requires. A global job requires at least one. */
  public boolean lacksCompletions(Service job) {
    return completed < (TaskSlot.isGlobal(job) ? 1 : job.spec().modeOrDefault().wantedTasks());
  }

  /** The wanted tasks of the current run that have not completed. */
  public static List<Task> remaining(ClusterState state, Service job) {
    return state
        .streamTasksOf(job.id())
        .filter(task -> DesiredState.isOfThisRun(job, task))
        .filter(task -> DesiredState.isWanted(task) && !DesiredState.isJobDone(task))
        .toList();
  }

  /** Whether the task has no node, or reports an error instead of starting. */
  public static boolean cannotStart(Task task) {
    return task.state()
        .isBefore(
            task.status().err().orElse("").isEmpty() ? TaskState.ASSIGNED : TaskState.STARTING);
  }

  /** Whether the task's program may have started, even if its node has not reported that yet. */
  public static boolean mayHaveStarted(Task task) {
    return task.desiredState() != TaskState.READY && !cannotStart(task);
  }

  /** The timeout of the task's own spec, or else that of the spec in effect. */
  public static Optional<Duration> timeout(ClusterState state, Service job, Task task) {
    return state
        .specOf(task)
        .flatMap(RetainedSpec::policies)
        .flatMap(Policies::timeout)
        .or(() -> TaskFactory.effective(job).policies().timeout());
  }

  /** The nodes on which a global job would run now. */
  public static List<NodeId> eligibleNodes(ClusterState state, Service job) {
    EligibleNodes eligible = EligibleNodes.of(state, job);
    return state
        .nodes()
        .keys()
        .filter(node -> eligible.at(node) == EligibleNodes.Eligibility.ELIGIBLE)
        .toList();
  }

  /** A cron job gets tasks only during a run, and only on the nodes of that run. */
  static boolean mayGetTask(Service service, TaskSlot taskSlot) {
    return !service.isRunClosed()
        && service.runFailure().isEmpty()
        && service
            .cron()
            .map(cron ->
                cron.run()
                    .filter(run ->
                        !run.restored() && taskSlot.node().map(run.nodes()::contains).orElse(true))
                    .isPresent())
            .orElse(true);
  }
}

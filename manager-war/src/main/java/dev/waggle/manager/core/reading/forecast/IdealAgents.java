package dev.waggle.manager.core.reading.forecast;

import dev.waggle.manager.core.deciders.restart.RestartRule;
import dev.waggle.manager.core.deciders.update.EarlyCheckRule;
import dev.waggle.manager.core.state.ClusterState;
import dev.waggle.manager.core.state.Draft;
import dev.waggle.manager.core.state.decision.DecisionContext;
import dev.waggle.manager.core.state.decision.TaskTransitions;
import dev.waggle.manager.core.state.slot.DesiredState;
import dev.waggle.manager.core.state.slot.NodeConditions;
import dev.waggle.model.id.NodeId;
import dev.waggle.model.id.ServiceId;
import dev.waggle.model.id.TaskId;
import dev.waggle.model.object.Task;
import dev.waggle.model.task.TaskState;
import dev.waggle.model.task.TaskStatus;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.function.Predicate;

/**
 * The agents of a forecast: every task starts in its {@link StartTimes}, stops in a fixed time and
 * never fails, and the task of a job completes. Times are cluster time in milliseconds.
 */
public final class IdealAgents {

  static final long STOP_MILLIS = 1_000;
  private static final long JOB_MILLIS = 2_000;

  private final ClusterState real;
  private final EarlyCheckRule earlyCheckRule = new EarlyCheckRule();
  private final Map<ServiceId, StartTimes> startTimes = new HashMap<>();
  private final Predicate<NodeId> isReachable;
  private final TreeMap<Long, List<Step>> steps = new TreeMap<>();
  private final Set<Step> begun = new HashSet<>();

  private record Step(TaskId task, TaskState to) {}

  /**
   * Creates idle agents.
   *
   * @param isReachable whether the node's agent responds; those of Down nodes never do
   */
  public IdealAgents(ClusterState real, Predicate<NodeId> isReachable) {
    this.real = real;
    this.isReachable = isReachable;
  }

  /** Whether the task should stop, and its node has not yet confirmed that it stopped. */
  public static boolean isStopping(Task task) {
    return !DesiredState.isWanted(task)
        && !task.state().isBefore(TaskState.ASSIGNED)
        && (!task.state().isTerminal() || RestartRule.isStopUnconfirmed(task));
  }

  /** Begins the task's next step, if it has one that was not begun before. */
  public void onAssigned(ClusterState state, Task task, long nowMillis) {
    Optional<Step> step = next(task);
    if (step.isPresent() && hasLiveAgent(state, task) && begun.add(step.get())) {
      long duration =
          switch (step.get().to()) {
            case RUNNING -> startMillis(state, task);
            case COMPLETE -> JOB_MILLIS;
            default -> STOP_MILLIS;
          };
      steps.computeIfAbsent(nowMillis + duration, _ -> new ArrayList<>()).add(step.get());
    }
  }

  private long startMillis(ClusterState state, Task task) {
    return task.serviceId()
        .flatMap(state.services()::get)
        .map(service ->
            startTimes
                .computeIfAbsent(service.id(), _ -> StartTimes.of(real, service))
                .forTask(state, task, earlyCheckRule))
        .orElse(Task.Bookkeeping.QUICK_START_MILLIS);
  }

  private boolean hasLiveAgent(ClusterState state, Task task) {
    return task.nodeId()
        .filter(isReachable)
        .filter(n -> !NodeConditions.isLost(state, n))
        .isPresent();
  }

  private static Optional<Step> next(Task task) {
    if (isStopping(task)) {
      return Optional.of(new Step(task.id(), TaskState.SHUTDOWN));
    }
    if (task.desiredState() != DesiredState.of(task)
        || task.state().isBefore(TaskState.ASSIGNED)
        || !task.state().isBefore(task.desiredState())) {
      return Optional.empty();
    }
    boolean runs = task.state() == TaskState.RUNNING;
    return Optional.of(new Step(task.id(), runs ? TaskState.COMPLETE : TaskState.RUNNING));
  }

  /** When the next step ends; {@link Long#MAX_VALUE} if none is under way. */
  public long nextMillis() {
    return steps.isEmpty() ? Long.MAX_VALUE : steps.firstKey();
  }

  /** Writes the statuses of the steps that have ended, unless they were cancelled. */
  public void report(Draft draft, DecisionContext context) {
    SortedMap<Long, List<Step>> ended = steps.headMap(context.clusterMillis(), true);
    List<Task> reported = new ArrayList<>();
    for (Step step : ended.values().stream().flatMap(List::stream).toList()) {
      draft
          .state()
          .tasks()
          .get(step.task())
          .filter(task -> next(task).equals(Optional.of(step)) && hasLiveAgent(draft.state(), task))
          .ifPresent(task -> reported.add(applyStep(step, task, context)));
    }
    ended.clear();
    draft.putTasks(reported);
  }

  private static Task applyStep(Step step, Task task, DecisionContext context) {
    // Coming from STARTING records how long the start took, which sets the update's pace.
    Task before =
        step.to() == TaskState.RUNNING
            ? task.withStatus(task.status().withState(TaskState.STARTING))
            : task;
    return task.state().isTerminal()
        ? RestartRule.confirmStop(task, context.clusterMillis())
        : TaskTransitions.observed(
            before, TaskStatus.of(context.wallClock(), step.to(), step.to().apiName()), context);
  }
}

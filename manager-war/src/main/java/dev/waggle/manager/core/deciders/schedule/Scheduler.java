package dev.waggle.manager.core.deciders.schedule;

import dev.waggle.manager.core.state.ClusterState;
import dev.waggle.manager.core.state.Draft;
import dev.waggle.manager.core.state.decision.Decider;
import dev.waggle.manager.core.state.decision.DecisionContext;
import dev.waggle.manager.core.state.decision.TaskTransitions;
import dev.waggle.model.id.NodeId;
import dev.waggle.model.id.ServiceId;
import dev.waggle.model.meta.FrozenText;
import dev.waggle.model.object.Service;
import dev.waggle.model.object.Task;
import dev.waggle.model.object.service.MonitorPeriod;
import dev.waggle.model.object.service.UpdateRun;
import dev.waggle.model.task.TaskState;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.function.Predicate;
import java.util.stream.Collectors;

/**
 * Assigns tasks to nodes; an assignment is final. Tasks of one spec form a group, and the group
 * with the oldest task goes first. A task that fits no node gets the reason as its error. It is
 * retried when it changes, or when a node's filter result does.
 */
public final class Scheduler implements Decider {
  /** How long a service's failures on a node lower that node's rank. */
  public static final Duration FAILURE_WINDOW = Duration.ofMinutes(5);

  /** How long to wait for further nodes after one has returned. */
  static final Duration NODE_WAIT = Duration.ofSeconds(5);

  private final Predicate<NodeId> hasSession;
  private final Predicate<ClusterState> isSettled;
  private final RefusalMemory memory = new RefusalMemory();
  private final FailureMemory failures;
  private final ReturningNodes arrivals;

  /**
   * Creates a scheduler.
   *
   * @param hasSession whether the node has a session with this leader in its term
   * @param isSettled whether the agents had the time to open one: until then, the first node to
   *     connect would get all pending tasks
   */
  public Scheduler(Predicate<NodeId> hasSession, Predicate<ClusterState> isSettled) {
    this(hasSession, isSettled, new FailureMemory(), new ReturningNodes(NODE_WAIT));
  }

  Scheduler(
      Predicate<NodeId> hasSession,
      Predicate<ClusterState> isSettled,
      FailureMemory failures,
      ReturningNodes arrivals) {
    this.hasSession = hasSession;
    this.isSettled = isSettled;
    this.failures = failures;
    this.arrivals = arrivals;
  }

  @Override
  public void decide(Draft draft, DecisionContext context) {
    ClusterState state = draft.state();
    failures.observe(draft, context.clusterMillis());
    boolean settled = isSettled.test(state);
    arrivals.observe(state, hasSession, settled, context.clusterMillis());
    if (!state.hasUnassignedTasks()) {
      memory.clear();
      return;
    }
    SchedulingRound round =
        new SchedulingRound(draft, context, hasSession, memory, failures, arrivals);
    boolean fullCheck = round.needsFullCheck();
    List<WaitingTask> unassigned =
        WaitingTask.inSchedulingOrder(fullCheck ? state.unassignedTasks() : round.tasksToCheck());
    Map<WaitingTask.Origin, List<WaitingTask>> groups = new LinkedHashMap<>();
    for (WaitingTask waiting : unassigned) {
      switch (waiting.action()) {
        case SHUT_DOWN -> markShutDown(draft, context, waiting.task());
        case CONFIRM -> round.confirm(waiting);
        case PLACE ->
            groups.computeIfAbsent(waiting.groupKey(), _ -> new ArrayList<>()).add(waiting);
        case NOTHING -> {}
      }
    }
    if (settled) {
      groups.values().stream()
          .sorted(Comparator.comparing(group -> group.getFirst(), WaitingTask.FIRST_OF_GROUP))
          .forEach(round::place);
    }
    round.end(fullCheck, settled);
  }

  @Override
  public long nextMillis() {
    return arrivals.nextMillis();
  }

  /** Places the tasks that a throwaway draft has added to the service, and returns them. */
  public static List<Task> preview(
      Draft copy, DecisionContext context, ServiceId service, Predicate<NodeId> hasSession) {
    List<Task> added =
        copy.state().unassignedTasksOf(service).stream()
            .filter(task -> !copy.base().tasks().contains(task.id()))
            .toList();
    SchedulingRound round =
        new SchedulingRound(
            copy,
            context,
            hasSession,
            new RefusalMemory(),
            new FailureMemory(),
            new ReturningNodes(NODE_WAIT));
    round.place(WaitingTask.inSchedulingOrder(added));
    round.end(false, true);
    return added.stream().flatMap(task -> copy.state().tasks().get(task.id()).stream()).toList();
  }

  public static boolean lacksImage(Task task) {
    return task.state() == TaskState.REJECTED
        && FrozenText.IMAGE_MISSING.is(task.status().message());
  }

  /**
   * Returns the nodes that could not pull the image in the service's update run. They rank last.
   */
  public static Set<NodeId> nodesWithoutImage(ClusterState state, Service service) {
    Optional<Long> run = service.bookkeeping().updateRun().map(UpdateRun::number);
    return run.isEmpty()
        ? Set.of()
        : state
            .streamTasksOf(service.id())
            .filter(task ->
                lacksImage(task)
                    && task.bookkeeping().monitorPeriod().map(MonitorPeriod::run).equals(run))
            .flatMap(task -> task.nodeId().stream())
            .collect(Collectors.toSet());
  }

  public static boolean isHeld(Task task) {
    return task.state().isBefore(TaskState.ASSIGNED) && FrozenText.HELD.is(task.status().message());
  }

  /** Marks an unassigned task as shut down. No agent knows it, so none would report its end. */
  private static void markShutDown(Draft draft, DecisionContext context, Task task) {
    draft.put(
        TaskTransitions.observed(
            task,
            task.status()
                .withState(TaskState.SHUTDOWN)
                .withTimestamp(context.wallClock())
                .withoutErr(),
            context));
  }
}

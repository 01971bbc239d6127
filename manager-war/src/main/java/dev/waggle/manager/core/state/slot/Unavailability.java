package dev.waggle.manager.core.state.slot;

import dev.waggle.manager.core.state.ClusterState;
import dev.waggle.model.id.TaskId;
import dev.waggle.model.meta.Words;
import dev.waggle.model.object.Node;
import dev.waggle.model.object.Service;
import dev.waggle.model.object.Task;
import dev.waggle.model.policy.Label;
import dev.waggle.model.policy.Labels;
import dev.waggle.model.task.TaskState;
import java.util.Collections;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.SortedSet;
import java.util.TreeSet;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/**
 * What the label {@code max-unavailable} allows now. Updates, drains and moves all ask here before
 * they stop a task, so they share the limit.
 *
 * @param missing the slots without a task that can be relied on
 */
public record Unavailability(
    ClusterState state, Service service, long limit, SortedSet<Long> missing) {
  /** Empty for a service without the label. It reads all of the service's tasks. */
  public static Optional<Unavailability> of(ClusterState state, Service service) {
    return Labels.maxUnavailable(service.spec())
        .map(limit -> new Unavailability(state, service, limit, missingSlots(state, service)));
  }

  /** Whether the task may be stopped now for planned work. */
  public static boolean allowsStop(ClusterState state, Task task) {
    return task.serviceId()
        .flatMap(state.services()::get)
        .flatMap(service -> of(state, service))
        .map(now -> now.allows(List.of(task)))
        .orElse(true);
  }

  private static SortedSet<Long> missingSlots(ClusterState state, Service service) {
    List<Task> wanted = state.streamTasksOf(service.id()).filter(DesiredState::isWanted).toList();
    SortedSet<Long> slots =
        wanted.stream().map(Task::slot).collect(Collectors.toCollection(TreeSet::new));
    for (long slot = 1; slots.size() < service.spec().replicas(); slot++) {
      slots.add(slot);
    }
    wanted.stream().filter(task -> isReliable(state, task)).map(Task::slot).forEach(slots::remove);
    return Collections.unmodifiableSortedSet(slots);
  }

  /** Whether the task may be serving, so that its stop counts. */
  public static boolean isAvailable(ClusterState state, Task task) {
    return DesiredState.isWanted(task)
        && task.status().isConfirmedRunning()
        && task.nodeId()
            .filter(node ->
                !NodeConditions.isLost(state, node) && !NodeConditions.isShuttingDown(state, node))
            .isPresent();
  }

  /** A task in doubt may have ended. One whose data moves is stopped late in the same round. */
  public static boolean isReliable(ClusterState state, Task task) {
    return isAvailable(state, task)
        && !isSuspect(state, task)
        && task.nodeId()
            .flatMap(state.nodes()::get)
            .flatMap(Node::move)
            .filter(move -> TaskMounts.all(state, task).stream().anyMatch(move::touches))
            .isEmpty();
  }

  private static boolean isSuspect(ClusterState state, Task task) {
    return task.nodeId().flatMap(state.nodes()::get).filter(NodeConditions::isSuspect).isPresent();
  }

  /** How many more slots may become unavailable. */
  public long room() {
    return Math.max(0, limit - missing.size());
  }

  /** Whether these tasks may stop together. What is unavailable already may always be replaced. */
  public boolean allows(List<Task> tasks) {
    List<Long> lost = slotsLostWith(tasks);
    if (lost.isEmpty()) {
      return true;
    }
    Set<Long> counted = new TreeSet<>(missing);
    suspectBeside(tasks).forEach(counted::remove);
    counted.addAll(lost);
    return counted.size() <= limit;
  }

  /**
   * The slots that go on running on the one node in doubt that has all these tasks. If they counted
   * against each other, that node could never be drained.
   */
  private Stream<Long> suspectBeside(List<Task> tasks) {
    Task first = tasks.getFirst();
    return isSuspect(state, first)
            && tasks.stream().allMatch(task -> task.nodeId().equals(first.nodeId()))
        ? state
            .streamTasksOf(service.id())
            .filter(task -> task.nodeId().equals(first.nodeId()) && isAvailable(state, task))
            .map(Task::slot)
        : Stream.empty();
  }

  /** The slots that may serve now, and would not without these tasks. */
  public List<Long> slotsLostWith(List<Task> tasks) {
    Set<TaskId> stopping = tasks.stream().map(Task::id).collect(Collectors.toSet());
    return tasks.stream()
        .filter(task -> isAvailable(state, task))
        .map(Task::slot)
        .distinct()
        .filter(slot ->
            state.tasksIn(service.id(), slot).stream()
                .noneMatch(other -> isReliable(state, other) && !stopping.contains(other.id())))
        .toList();
  }

  /** Whether the limit is used up by slots of which one waits for a node, so that this may last. */
  public boolean isStalled() {
    return room() == 0
        && state
            .streamTasksOf(service.id())
            .filter(task -> missing.contains(task.slot()) && DesiredState.isWanted(task))
            .anyMatch(task -> isSuspect(state, task) || lacksNode(task));
  }

  /** If an update took the slot from a node that still works, its spec is at fault instead. */
  private boolean lacksNode(Task task) {
    return task.state().isBefore(TaskState.ASSIGNED)
        && task.status().err().isPresent()
        && task.bookkeeping()
            .monitorPeriod()
            .flatMap(_ -> task.bookkeeping().awaits())
            .flatMap(state.tasks()::get)
            .flatMap(Task::nodeId)
            .filter(node -> !NodeConditions.losesTasks(state, node))
            .isEmpty();
  }

  /** The nodes that are drained, and keep a task because of the limit. */
  public List<String> waitingDrains() {
    return state
        .streamTasksOf(service.id())
        .filter(task -> room() == 0 && !allows(List.of(task)))
        .flatMap(task -> task.nodeId().stream())
        .filter(node -> NodeConditions.losesTasks(state, node))
        .flatMap(node -> state.nodes().get(node).stream())
        .map(Node::displayName)
        .distinct()
        .toList();
  }

  /** Such as {@code shop_pg.3 is unavailable, and dev.waggle.max-unavailable is 1}. */
  public String text() {
    return "%s %s unavailable, and %s is %s"
        .formatted(
            missing.isEmpty()
                ? "no replica"
                : Words.names(missing.stream().map(slot -> service.name() + "." + slot).toList()),
            missing.size() > 1 ? "are" : "is",
            Label.MAX_UNAVAILABLE.key(),
            limit);
  }

  /** Says which drains wait, if any. */
  public Optional<String> drainText() {
    return Optional.of(waitingDrains())
        .filter(nodes -> !nodes.isEmpty())
        .map(nodes ->
            "the drain of %s waits, because %s. Do not turn that machine off yet"
                .formatted(Words.names(nodes), text()));
  }
}

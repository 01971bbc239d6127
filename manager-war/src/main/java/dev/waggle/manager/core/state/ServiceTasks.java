package dev.waggle.manager.core.state;

import dev.waggle.model.id.NodeId;
import dev.waggle.model.id.ServiceId;
import dev.waggle.model.id.TaskId;
import dev.waggle.model.object.Task;
import dev.waggle.model.task.TaskState;
import java.util.Optional;
import java.util.Set;
import java.util.function.BiFunction;
import org.pcollections.HashTreePMap;
import org.pcollections.PMap;
import org.pcollections.TreePMap;
import org.pcollections.TreePSet;

/**
 * The slots of one service and the counts of its tasks, so that a decider need not read the tasks
 * that have not changed. Derived with each change, never stored; persistent like {@link Table}.
 */
public final class ServiceTasks {
  static final ServiceTasks NONE =
      new ServiceTasks(
          TreePMap.empty(),
          0,
          TreePSet.empty(),
          TreePSet.empty(),
          HashTreePMap.empty(),
          HashTreePMap.empty());

  private final TreePMap<Long, Slot> slots;
  private final int occupied;
  private final TreePSet<Long> vacant;
  private final TreePSet<Long> overlapping;
  private final PMap<Long, Integer> bySpec;
  private final PMap<NodeId, Integer> activeByNode;

  /**
   * @param wanted the number of tasks that should run
   * @param stopped the number with desired state SHUTDOWN; the rest are being removed
   */
  private record Slot(TreePSet<TaskId> tasks, int wanted, int stopped) {
    static final Slot EMPTY = new Slot(TreePSet.empty(), 0, 0);

    Slot adjust(TaskFacts task, int delta) {
      return new Slot(
          delta > 0 ? tasks.plus(task.id) : tasks.minus(task.id),
          wanted + (task.wanted ? delta : 0),
          stopped + (task.stopped ? delta : 0));
    }
  }

  /** The fields of a task that affect the counts. Most status reports change none of them. */
  private record TaskFacts(
      TaskId id,
      ServiceId service,
      long slot,
      long spec,
      boolean wanted,
      boolean stopped,
      Optional<NodeId> activeOn) {
    static Optional<TaskFacts> of(Task task) {
      boolean wanted = !task.desiredState().isAfter(TaskState.COMPLETE);
      return task.serviceId()
          .map(service ->
              new TaskFacts(
                  task.id(),
                  service,
                  task.slot(),
                  task.bookkeeping().specVersion(),
                  wanted,
                  !wanted && task.desiredState() != TaskState.REMOVE,
                  wanted && !task.state().isTerminal() ? task.nodeId() : Optional.empty()));
    }

    TaskFacts withNode(Optional<NodeId> node) {
      return new TaskFacts(id, service, slot, spec, wanted, stopped, node);
    }
  }

  private ServiceTasks(
      TreePMap<Long, Slot> slots,
      int occupied,
      TreePSet<Long> vacant,
      TreePSet<Long> overlapping,
      PMap<Long, Integer> bySpec,
      PMap<NodeId, Integer> activeByNode) {
    this.slots = slots;
    this.occupied = occupied;
    this.vacant = vacant;
    this.overlapping = overlapping;
    this.bySpec = bySpec;
    this.activeByNode = activeByNode;
  }

  /** Returns the table of all services, updated for one changed task. */
  static Table<ServiceId, ServiceTasks> updated(
      Table<ServiceId, ServiceTasks> all, Optional<Task> before, Optional<Task> after) {
    Optional<TaskFacts> old = before.flatMap(TaskFacts::of);
    Optional<TaskFacts> next = after.flatMap(TaskFacts::of);
    if (old.equals(next)) {
      return all;
    }
    if (old.isPresent()
        && next.isPresent()
        && old.get().withNode(next.get().activeOn).equals(next.get())) {
      return update(
          all, next, (index, task) -> index.adjustNode(old.get(), -1).adjustNode(task, 1));
    }
    return update(
        update(all, old, (index, task) -> index.adjust(task, -1)),
        next,
        (index, task) -> index.adjust(task, 1));
  }

  private static Table<ServiceId, ServiceTasks> update(
      Table<ServiceId, ServiceTasks> all,
      Optional<TaskFacts> task,
      BiFunction<ServiceTasks, TaskFacts, ServiceTasks> change) {
    if (task.isEmpty()) {
      return all;
    }
    ServiceId service = task.get().service;
    ServiceTasks next = change.apply(all.get(service).orElse(NONE), task.get());
    return next.slots.isEmpty() ? all.without(service) : all.with(service, next);
  }

  private ServiceTasks adjust(TaskFacts task, int delta) {
    Slot old = slot(task.slot);
    Slot next = old.adjust(task, delta);
    return new ServiceTasks(
            next.tasks.isEmpty() ? slots.minus(task.slot) : slots.plus(task.slot, next),
            occupied + Integer.signum(next.wanted) - Integer.signum(old.wanted),
            next.wanted == 0 && next.stopped > 0 ? vacant.plus(task.slot) : vacant.minus(task.slot),
            task.slot > 0 && next.wanted > 1
                ? overlapping.plus(task.slot)
                : overlapping.minus(task.slot),
            addCount(bySpec, task.spec, delta),
            activeByNode)
        .adjustNode(task, delta);
  }

  private ServiceTasks adjustNode(TaskFacts task, int delta) {
    return task.activeOn
        .map(node ->
            new ServiceTasks(
                slots, occupied, vacant, overlapping, bySpec, addCount(activeByNode, node, delta)))
        .orElse(this);
  }

  private static <K> PMap<K, Integer> addCount(PMap<K, Integer> counts, K key, int delta) {
    int count = counts.getOrDefault(key, 0) + delta;
    return count == 0 ? counts.minus(key) : counts.plus(key, count);
  }

  private Slot slot(long number) {
    return slots.getOrDefault(number, Slot.EMPTY);
  }

  Set<TaskId> in(long slot) {
    return slot(slot).tasks;
  }

  /** Whether the slot has a wanted task: one that has not been asked to stop. */
  public boolean isOccupied(long slot) {
    return slot(slot).wanted > 0;
  }

  /** Whether the slots from 1 to the last are all occupied. */
  public boolean isDense() {
    return occupied > 0 && slots.firstKey() == 1 && slots.lastKey() == occupied;
  }

  public int occupiedSlots() {
    return occupied;
  }

  /** The slots without a wanted task, but with one that is not being removed. */
  public Set<Long> vacantSlots() {
    return vacant;
  }

  /** The numbered slots with several wanted tasks, as in a start-first update. */
  public Set<Long> overlappingSlots() {
    return overlapping;
  }

  /** Whether a task in any state was made from that version of the spec. */
  public boolean hasSpec(long version) {
    return bySpec.containsKey(version);
  }

  /** How many wanted tasks that have not ended are on the node, or were made for it. */
  public int activeOn(NodeId node) {
    return activeByNode.getOrDefault(node, 0);
  }
}

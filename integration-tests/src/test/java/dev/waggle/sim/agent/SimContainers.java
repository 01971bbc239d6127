package dev.waggle.sim.agent;

import dev.waggle.agent.core.task.ContainerView;
import dev.waggle.agent.core.task.ContainerView.Phase;
import dev.waggle.manager.core.state.slot.TaskSlot;
import dev.waggle.model.id.NodeId;
import dev.waggle.model.id.ServiceId;
import dev.waggle.model.id.TaskId;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.TreeSet;

/** The containers that an engine has, with their labels: of a task, its slot and its node. */
public final class SimContainers {
  private static final long KILLED = 137;

  private final NodeId node;
  private final SortedMap<TaskId, ContainerView> containers = new TreeMap<>();
  private final SortedMap<TaskId, Slot> slots = new TreeMap<>();
  private final SortedMap<TaskId, NodeId> owners = new TreeMap<>();
  private final Set<TaskId> jobs = new TreeSet<>();

  /** The service and slot that a container belongs to. */
  public record Slot(ServiceId service, TaskSlot taskSlot) {}

  /** Starts without containers. New containers are labelled with this node. */
  SimContainers(NodeId node) {
    this.node = node;
  }

  // --- changes

  /** The container of a task; it is made if there is none. */
  ContainerView make(TaskId task, String id, Slot slot, boolean ofJob) {
    slots.put(task, slot);
    if (ofJob) {
      jobs.add(task);
    }
    owners.put(task, node);
    return containers.computeIfAbsent(task, _ -> ContainerView.created(id));
  }

  void put(TaskId task, ContainerView container) {
    containers.put(task, container);
  }

  public void end(TaskId task, long exitCode) {
    containers.computeIfPresent(task, (_, c) -> ContainerView.exited(c.id(), exitCode));
  }

  public void stop(TaskId task) {
    if (runs(task)) {
      end(task, KILLED);
    }
  }

  void allEnd() {
    running().forEach(this::stop);
  }

  public void remove(TaskId task) {
    jobs.remove(task);
    containers.remove(task);
    slots.remove(task);
    owners.remove(task);
  }

  /** Moves all containers, with their labels, to another engine. */
  public void moveTo(SimContainers other) {
    other.containers.putAll(containers);
    other.slots.putAll(slots);
    other.owners.putAll(owners);
    other.jobs.addAll(jobs);
    containers.clear();
  }

  // --- queries

  Optional<ContainerView> inspect(TaskId task) {
    return Optional.ofNullable(containers.get(task));
  }

  public boolean runs(TaskId task) {
    return inspect(task).filter(c -> c.phase() == Phase.RUNNING).isPresent();
  }

  public List<TaskId> running() {
    List<TaskId> running = new ArrayList<>(containers.keySet());
    running.removeIf(task -> !runs(task));
    return running;
  }

  boolean isOfJob(TaskId task) {
    return jobs.contains(task);
  }

  public Optional<Slot> slotOf(TaskId task) {
    return Optional.ofNullable(slots.get(task));
  }

  /** Returns whether the container has this node's id, not an earlier id of the machine. */
  public boolean isOwn(TaskId task) {
    return node.equals(owners.get(task));
  }

  /** Returns the tasks whose containers are labelled with this node. */
  Set<TaskId> known() {
    Set<TaskId> known = new TreeSet<>(containers.keySet());
    known.removeIf(task -> !isOwn(task));
    return known;
  }

  /** Returns the tasks whose containers are labelled with other nodes. */
  public SortedMap<NodeId, Set<TaskId>> beside() {
    SortedMap<NodeId, Set<TaskId>> beside = new TreeMap<>();
    containers
        .keySet()
        .forEach(id -> beside.computeIfAbsent(owners.get(id), _ -> new TreeSet<>()).add(id));
    beside.remove(node);
    return beside;
  }
}

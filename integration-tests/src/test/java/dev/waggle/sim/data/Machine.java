package dev.waggle.sim.data;

import dev.waggle.manager.core.state.ClusterState;
import dev.waggle.model.id.NodeId;
import dev.waggle.model.id.TaskId;
import dev.waggle.model.object.Task;
import dev.waggle.sim.agent.SimLocalVolumes;
import dev.waggle.sim.check.Invariants;
import dev.waggle.sim.world.SimHost;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;

/** A machine with its disk and engine. It is another node each time that it joins. */
final class Machine {
  enum Membership {
    /** It works as a node of the swarm. */
    IN,
    /** It is a node, but is powered off or cut off. */
    UNREACHABLE,
    /** It runs, and is in no swarm. */
    OUT
  }

  private final List<NodeId> ids = new ArrayList<>();
  private SimHost host;
  private Membership membership = Membership.OUT;

  Machine(SimHost host) {
    become(host);
  }

  void become(SimHost next) {
    host = next;
    ids.add(next.id());
    membership = Membership.OUT;
  }

  SimHost host() {
    return host;
  }

  SimLocalVolumes disk() {
    return host.volumes();
  }

  boolean is(Membership so) {
    return membership == so;
  }

  void set(Membership so) {
    membership = so;
  }

  boolean hasBeen(NodeId node) {
    return ids.contains(node);
  }

  /** Whether that swarm can ask it for its data, now or when it is reachable again. */
  boolean isNodeOf(ClusterState state) {
    return membership != Membership.OUT && state.nodes().contains(host.id());
  }

  /** The running containers that write this volume or path. */
  List<TaskId> writersOf(String source) {
    return host.containers().running().stream()
        .filter(task -> disk().written(task).stream().anyMatch(it -> it.source().equals(source)))
        .toList();
  }

  /** Whether that swarm wants the task to run on this node. */
  boolean isToRun(ClusterState state, TaskId id) {
    return isNodeOf(state)
        && state
            .tasks()
            .get(id)
            .filter(task -> Invariants.wanted(task) && !task.state().isTerminal())
            .flatMap(Task::nodeId)
            .equals(Optional.of(host.id()));
  }

  @Override
  public String toString() {
    return host.name();
  }
}

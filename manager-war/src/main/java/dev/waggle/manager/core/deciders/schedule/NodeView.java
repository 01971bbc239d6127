package dev.waggle.manager.core.deciders.schedule;

import dev.waggle.manager.core.deciders.csi.VolumeChoice;
import dev.waggle.manager.core.state.AllocationIndex;
import dev.waggle.manager.core.state.ClusterState;
import dev.waggle.model.id.ServiceId;
import dev.waggle.model.object.Node;
import dev.waggle.model.object.RetainedSpec;
import dev.waggle.model.object.Task;
import dev.waggle.model.object.node.NodeNetwork;
import dev.waggle.model.spec.GenericResource;
import dev.waggle.model.spec.Resources;
import dev.waggle.model.spec.network.EndpointSpec;
import dev.waggle.model.task.TaskState;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.function.Supplier;

/**
 * A node as the scheduler sees it in one round, updated with each assignment. Its load is read
 * lazily, so untouched nodes cost nothing. Pending tasks reserve nothing. A stopping task no longer
 * counts as active, but holds its resources and ports until it has ended.
 */
final class NodeView {
  private final ClusterState state;
  private final Supplier<ClusterState> draftState;
  private final Node node;
  private final boolean hasSession;
  private final Map<ServiceId, Integer> placed = new HashMap<>();
  private int activeTasks;
  private Optional<Load> load = Optional.empty();

  NodeView(ClusterState state, Node node, boolean hasSession) {
    this(state, () -> state, node, hasSession);
  }

  /**
   * @param draftState supplies the current draft state, with this round's cluster volume claims
   */
  NodeView(ClusterState state, Supplier<ClusterState> draftState, Node node, boolean hasSession) {
    this.draftState = draftState;
    this.state = state;
    this.node = node;
    this.hasSession = hasSession;
    this.activeTasks = state.activeTasksOn(node.id());
  }

  Node node() {
    return node;
  }

  /** Returns the node's network report; empty until it has sent one. */
  Optional<NodeNetwork.Reported> reported() {
    return node.bookkeeping().network().map(NodeNetwork::reported);
  }

  VolumeChoice volumes(Requirements requirements) {
    return new VolumeChoice(draftState.get(), node, requirements.clusterVolumes());
  }

  AllocationIndex allocations() {
    return state.allocations();
  }

  boolean hasSession() {
    return hasSession;
  }

  int activeTasks() {
    return activeTasks;
  }

  int activeTasksOf(ServiceId service) {
    return load().activeByService.getOrDefault(service, 0) + placed.getOrDefault(service, 0);
  }

  FreeResources free() {
    return load().free;
  }

  boolean usesPort(TakenPort port) {
    return load().ports.contains(port);
  }

  /** Accounts for a new task on the node. Returns the generic resources assigned to it. */
  List<GenericResource> place(Requirements requirements) {
    activeTasks++;
    placed.merge(requirements.service(), 1, Integer::sum);
    if (!requirements.reserves() && requirements.hostPorts().isEmpty()) {
      return List.of();
    }
    List<GenericResource> assigned = free().choose(requirements.reservations());
    load().reserve(requirements.reservations(), assigned, requirements.hostPorts());
    return assigned;
  }

  static boolean isActive(Task task) {
    return !task.state().isTerminal() && !task.desiredState().isAfter(TaskState.COMPLETE);
  }

  private Load load() {
    Load result = load.orElseGet(this::readLoad);
    load = Optional.of(result);
    return result;
  }

  private Load readLoad() {
    Load result = new Load(FreeResources.of(node.description().resources()));
    for (Task task : state.tasksOn(node.id())) {
      if (!task.state().isBefore(TaskState.ASSIGNED) && !task.state().isTerminal()) {
        result.add(task, state.specOf(task));
      }
    }
    return result;
  }

  /** The resources and ports that the node's tasks hold. */
  private static final class Load {
    private final FreeResources free;
    private final Set<TakenPort> ports = new HashSet<>();
    private final Map<ServiceId, Integer> activeByService = new HashMap<>();

    private Load(FreeResources free) {
      this.free = free;
    }

    private void add(Task task, Optional<RetainedSpec> spec) {
      reserve(
          spec.map(s -> s.taskTemplate().reservations()).orElse(Resources.NONE),
          task.genericResources().orElse(List.of()),
          TakenPort.of(spec.flatMap(RetainedSpec::endpoint).orElse(EndpointSpec.EMPTY)));
      if (isActive(task)) {
        task.serviceId().ifPresent(id -> activeByService.merge(id, 1, Integer::sum));
      }
    }

    private void reserve(Resources reserved, List<GenericResource> assigned, Set<TakenPort> taken) {
      free.reserve(reserved, assigned);
      ports.addAll(taken);
    }
  }
}

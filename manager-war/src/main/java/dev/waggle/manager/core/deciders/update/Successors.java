package dev.waggle.manager.core.deciders.update;

import dev.waggle.manager.core.deciders.data.DataSearch;
import dev.waggle.manager.core.deciders.orchestrator.TaskFactory;
import dev.waggle.manager.core.deciders.schedule.NodeChecks;
import dev.waggle.manager.core.state.ClusterState;
import dev.waggle.manager.core.state.Draft;
import dev.waggle.manager.core.state.data.DataOwners;
import dev.waggle.manager.core.state.data.NewerCopy;
import dev.waggle.manager.core.state.data.NodePins;
import dev.waggle.manager.core.state.data.VolumePins;
import dev.waggle.manager.core.state.slot.DesiredState;
import dev.waggle.manager.core.state.slot.NodeConditions;
import dev.waggle.model.object.Node;
import dev.waggle.model.object.RetainedSpec;
import dev.waggle.model.object.Service;
import dev.waggle.model.object.Task;
import dev.waggle.model.object.node.NodeState;
import dev.waggle.model.object.service.DataHint;
import dev.waggle.model.object.service.UpdatePhase;
import dev.waggle.model.policy.LocalData;
import dev.waggle.model.policy.MountKind;
import dev.waggle.model.spec.service.TaskSpec;
import dev.waggle.model.spec.volume.BindOptions;
import dev.waggle.model.task.TaskState;
import java.util.Comparator;
import java.util.List;
import java.util.Optional;
import java.util.function.Function;

/**
 * Finds a node for the successors of tasks with data, before an update or a move stops them. It
 * works on a copy of the state, so that the reservations and ports of several successors add up.
 */
public final class Successors {
  private final ClusterState state;
  private final Draft trial;

  /**
   * @param replaced the tasks that count as gone
   */
  public Successors(ClusterState state, List<Task> replaced) {
    this.state = state;
    trial = new Draft(state);
    replaced.forEach(trial::remove);
  }

  /** Why the node cannot run one more task of the service. */
  public static Optional<String> refusalOn(ClusterState state, Service service, Node node) {
    return new Successors(state, List.of()).refusal(service, node);
  }

  /** The host paths that a task mounts, and does not create. */
  public static List<String> neededBinds(TaskSpec spec) {
    return spec.containerOrEmpty().mountsOrEmpty().stream()
        .filter(mount -> MountKind.of(mount).isBind())
        .filter(mount -> !mount.bindOptions().flatMap(BindOptions::createMountpoint).orElse(false))
        .flatMap(mount -> mount.source().stream())
        .filter(path -> !path.contains("{{"))
        .distinct()
        .toList();
  }

  /**
   * Returns this round's answer about the data that the slot's successor would wait for. Empty if
   * there is no such data.
   */
  static Optional<DataHint> search(
      Draft draft, Function<ClusterState, DataOwners> owners, SlotUpdate slot, UpdateRules rules) {
    Task old = slot.overlapping(rules).isEmpty() ? slot.taskWithData().orElse(null) : null;
    if (old == null) {
      return Optional.empty();
    }
    VolumePins pins = owners.apply(slot.state()).pins();
    return pins.withoutNode(pins.pinnedData(slot.service(), old.slot())).stream()
        .map(data -> draft.searchedAhead().getOrDefault(data.key(), DataHint.NONE))
        .min(Comparator.comparing(DataHint::isNew));
  }

  /** Why an update must not replace these slots, with the way out. */
  static Optional<String> obstacle(
      ClusterState state,
      Function<ClusterState, DataOwners> owners,
      List<SlotUpdate> slots,
      UpdateRules rules) {
    List<Task> stopping =
        slots.stream()
            .filter(slot -> slot.overlapping(rules).isEmpty())
            .flatMap(slot -> slot.taskWithData().stream())
            .toList();
    if (stopping.isEmpty()) {
      return Optional.empty();
    }
    Successors successors = new Successors(state, stopping);
    return stopping.stream()
        .flatMap(old ->
            successors.obstacle(owners.apply(state), slots.getFirst().service(), old).stream())
        .findFirst();
  }

  private Optional<String> obstacle(DataOwners owners, Service service, Task old) {
    VolumePins pins = owners.pins();
    List<LocalData> pinned = pins.pinnedData(service, old.slot());
    Optional<String> newerCopy = NewerCopy.whyWaits(state, pins, pinned);
    if (newerCopy.isPresent()) {
      return newerCopy;
    }
    List<LocalData> unlocated = pins.withoutNode(pinned);
    for (Node node : unlocated.isEmpty() ? List.<Node>of() : DataSearch.nodesOf(state)) {
      if (NodeConditions.isLost(state, node.id())) {
        return Optional.of(
            "%s may be on %s, which is Down. Start that node, or name the node for the data: %s"
                .formatted(
                    unlocated.getFirst().kindAndName(),
                    node.displayName(),
                    NodePins.command(unlocated)));
      }
    }
    for (LocalData data : pinned) {
      Node holder = pins.holder(data).orElse(null);
      if (holder != null) {
        return pins.refusal(pinned, holder)
            .or(() -> place(service, old, holder))
            .map(why ->
                "%s, and cannot run the new task (%s). Change that, or move the data: %s"
                    .formatted(VolumePins.describe(holder, data), why, NodePins.moveCommand(data)))
            .or(() ->
                owners.duplicate(
                    service,
                    TaskFactory.retainedSpec(service),
                    old.slot(),
                    holder,
                    owners::staysUp));
      }
    }
    Node own = old.nodeId().flatMap(state.nodes()::get).orElseThrow();
    Optional<String> why = place(service, old, own);
    return why.isEmpty() || state.nodes().stream().anyMatch(n -> place(service, old, n).isEmpty())
        ? Optional.empty()
        : Optional.of(
            "no node can run the new task (%s: %s)".formatted(own.displayName(), why.get()));
  }

  /** Puts a successor with the service's spec on the node, or says why that cannot run it. */
  public Optional<String> place(Service service, Task old, Node node) {
    Optional<String> refused = refusal(service, node);
    if (refused.isEmpty()) {
      trial.put(TaskFactory.retainedSpec(service));
      trial.put(
          old.withNodeId(node.id())
              .withStatus(old.status().withState(TaskState.ASSIGNED))
              .withBookkeeping(Task.Bookkeeping.of(service.bookkeeping().specVersion(), 0)));
    }
    return refused;
  }

  /** Why the node cannot run one more task. One that only reconnects counts as Ready. */
  public Optional<String> refusal(Service service, Node node) {
    trial.state().tasksOn(node.id()).stream()
        .filter(task -> !task.state().isTerminal() && givesWay(task, service))
        .forEach(trial::remove);
    return new NodeChecks(trial.state(), _ -> true)
        .of(TaskFactory.retainedSpec(service))
        .apply(
            NodeConditions.isLost(state, node.id())
                ? node
                : node.withStatus(node.status().withState(NodeState.READY)))
        .map(refused -> refused.detail().get());
  }

  /** A deploy may pass a port or memory from one service to another. */
  private boolean givesWay(Task task, Service to) {
    Service other = task.serviceId().flatMap(state.services()::get).orElse(null);
    if (other == null || !DesiredState.isWanted(task)) {
      return true;
    }
    return !other.id().equals(to.id())
        && other.updatePhase() == UpdatePhase.RUNNING
        && !trial
            .state()
            .specOf(task)
            .map(Successors::room)
            .equals(Optional.of(room(TaskFactory.retainedSpec(other))));
  }

  private static List<?> room(RetainedSpec spec) {
    return List.of(
        spec.taskTemplate().reservations(),
        spec.taskTemplate().placementOrDefault(),
        spec.endpoint());
  }
}

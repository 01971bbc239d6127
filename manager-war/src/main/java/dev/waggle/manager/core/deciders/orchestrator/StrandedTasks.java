package dev.waggle.manager.core.deciders.orchestrator;

import dev.waggle.dispatch.NodeFaults;
import dev.waggle.manager.core.deciders.restart.RestartRule;
import dev.waggle.manager.core.deciders.schedule.NodeChecks;
import dev.waggle.manager.core.state.ClusterState;
import dev.waggle.manager.core.state.Draft;
import dev.waggle.manager.core.state.decision.Decider;
import dev.waggle.manager.core.state.decision.DecisionContext;
import dev.waggle.manager.core.state.slot.DesiredState;
import dev.waggle.manager.core.state.slot.Place;
import dev.waggle.manager.core.state.slot.TaskData;
import dev.waggle.manager.core.state.slot.VolumePins;
import dev.waggle.model.id.NodeId;
import dev.waggle.model.id.ServiceId;
import dev.waggle.model.object.NetworkAttachment;
import dev.waggle.model.object.Service;
import dev.waggle.model.object.Task;
import dev.waggle.model.object.node.Impairment;
import dev.waggle.model.task.TaskState;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.SortedSet;
import java.util.TreeSet;
import java.util.function.Predicate;

/**
 * Replaces a task that waits for a broken network of its node, if another node can run it. Confined
 * to the control thread.
 */
public final class StrandedTasks implements Decider {
  private final Replacement replacement = new Replacement(new RestartRule(), new TaskFactory());
  private final Predicate<NodeId> takesTasks;

  /** Checked in every round: room may come on any other node. */
  private final SortedSet<NodeId> suspects = new TreeSet<>();

  public StrandedTasks(Predicate<NodeId> takesTasks) {
    this.takesTasks = takesTasks;
  }

  @Override
  public void decide(Draft draft, DecisionContext context) {
    ClusterState state = draft.state();
    suspects.addAll(draft.changedNodes());
    suspects.removeIf(
        id ->
            state
                .nodes()
                .get(id)
                .filter(node -> !Impairment.of(node).broken().isEmpty())
                .isEmpty());
    // What a silent node has said last may be out of date.
    List<Task> stranded =
        suspects.stream()
            .filter(takesTasks)
            .flatMap(node -> state.tasksOn(node).stream())
            .filter(task -> isStranded(state, task))
            .toList();
    if (stranded.isEmpty()) {
      return;
    }
    VolumePins pins = VolumePins.of(state);
    NodeChecks checks = new NodeChecks(state, takesTasks);
    Map<ServiceId, Boolean> fits = new HashMap<>();
    for (Task task : stranded) {
      Service service = task.serviceId().flatMap(state.services()::get).orElse(null);

      if (service != null
          && isDue(service, task)
          && !hasData(state, pins, service, task)
          && fits.computeIfAbsent(service.id(), id -> fitsAnywhere(state, checks, service))) {
        replacement.withdraw(draft, context, service, task);
      }
    }
  }

  /** Only this error says that no container runs: one may well await its health check. */
  private static boolean isStranded(ClusterState state, Task task) {
    Impairment node =
        task.nodeId().flatMap(state.nodes()::get).map(Impairment::of).orElse(Impairment.NONE);
    // A job that is about to start might complete before it is told, and would then run twice.
    boolean waits =
        task.state() == TaskState.PREPARING
            || (task.state() == TaskState.STARTING
                && !node.blind()
                && task.jobIteration().isEmpty());
    return waits
        && task.attachmentsOrEmpty().stream()
            .map(NetworkAttachment::network)
            .anyMatch(
                network ->
                    node.broken().contains(network.id())
                        && task.status()
                            .err()
                            .orElse("")
                            .startsWith(NodeFaults.waitingFor(network.name())));
  }

  private static boolean fitsAnywhere(ClusterState state, NodeChecks checks, Service service) {
    return state.nodes().stream()
        .map(checks.of(TaskFactory.retainedSpec(TaskFactory.inForce(service))))
        .anyMatch(Optional::isEmpty);
  }

  /** The new task of a move has a time limit of its own, and the old one serves meanwhile. */
  private static boolean isDue(Service service, Task task) {
    return !Place.isOnNodes(service)
        && task.desiredState() == DesiredState.of(service)
        && DesiredState.isOfThisRun(service, task)
        && JobProgress.mayGetTask(service, Place.of(service, task))
        && task.openMove().isEmpty();
  }

  /**
   * Also data that is not pinned yet: the network may heal, and the task write, before it is told.
   */
  private static boolean hasData(ClusterState state, VolumePins pins, Service service, Task task) {
    return !pins.ties(task).isEmpty()
        || !new TaskData(state, task).claimed().isEmpty()
        || (VolumePins.isSingle(service.spec())
            && task.dataHint().lastNode().equals(task.nodeId()));
  }
}

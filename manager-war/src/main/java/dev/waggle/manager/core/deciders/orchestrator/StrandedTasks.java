package dev.waggle.manager.core.deciders.orchestrator;

import dev.waggle.manager.core.deciders.restart.RestartRule;
import dev.waggle.manager.core.deciders.schedule.NodeChecks;
import dev.waggle.manager.core.state.ClusterState;
import dev.waggle.manager.core.state.Draft;
import dev.waggle.manager.core.state.data.TaskData;
import dev.waggle.manager.core.state.data.VolumePins;
import dev.waggle.manager.core.state.decision.Decider;
import dev.waggle.manager.core.state.decision.DecisionContext;
import dev.waggle.manager.core.state.slot.DesiredState;
import dev.waggle.manager.core.state.slot.TaskSlot;
import dev.waggle.model.id.NodeId;
import dev.waggle.model.id.ServiceId;
import dev.waggle.model.meta.FrozenText;
import dev.waggle.model.object.NetworkAttachment;
import dev.waggle.model.object.Service;
import dev.waggle.model.object.Task;
import dev.waggle.model.object.node.DiskShortage;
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
 * Replaces a task that waits for disk space or a broken network of its node, if another node can
 * run it. Confined to the control thread.
 */
public final class StrandedTasks implements Decider {
  private final Replacement replacement = new Replacement(new RestartRule(), new TaskFactory());
  private final Predicate<NodeId> takesTasks;

  /** Nodes with such a fault. Checked every round, since any other node may gain capacity. */
  private final SortedSet<NodeId> impairedNodes = new TreeSet<>();

  public StrandedTasks(Predicate<NodeId> takesTasks) {
    this.takesTasks = takesTasks;
  }

  @Override
  public void decide(Draft draft, DecisionContext context) {
    ClusterState state = draft.state();
    impairedNodes.addAll(draft.changedNodes());
    impairedNodes.removeIf(id ->
        state
            .nodes()
            .get(id)
            .filter(node -> !Impairment.of(node).broken().isEmpty() || Impairment.lacksRoom(node))
            .isEmpty());
    // Skip nodes that do not respond: their last report may be stale. A node with a full disk
    // responds, but takes no tasks.
    List<Task> stranded =
        impairedNodes.stream()
            .flatMap(node ->
                state.tasksOn(node).stream()
                    .filter(task ->
                        takesTasks.test(node)
                            || (task.awaitsDisk() && task.jobIteration().isEmpty())))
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
          && mayReplace(service, task)
          && !new TaskData(state, task).isTiedToNode(pins)
          && fits.computeIfAbsent(service.id(), _ -> fitsAnywhere(state, checks, service))) {
        replacement.replaceUnstarted(draft, context, service, task);
      }
    }
  }

  /** Whether the task reports that it waits for its node's fault, not for a health check. */
  private static boolean isStranded(ClusterState state, Task task) {
    Impairment node =
        task.nodeId().flatMap(state.nodes()::get).map(Impairment::of).orElse(Impairment.NONE);
    // A starting job might complete before the shutdown reaches it, and would then run twice.
    boolean waits =
        task.state() == TaskState.PREPARING
            || (task.state() == TaskState.STARTING
                && !node.engineUnreachable()
                && task.jobIteration().isEmpty());
    Optional<String> awaited =
        task.status().err().flatMap(FrozenText.NETWORK_WAIT::parse).map(wait -> wait.group(1));
    if (task.awaitsDisk()) {
      return waits && node.disk().equals(Optional.of(DiskShortage.FULL));
    }
    return waits
        && task.attachmentsOrEmpty().stream()
            .map(NetworkAttachment::network)
            .anyMatch(network ->
                node.broken().contains(network.id())
                    && awaited.equals(Optional.of(network.name())));
  }

  private static boolean fitsAnywhere(ClusterState state, NodeChecks checks, Service service) {
    return state.nodes().stream()
        .filter(node -> !Impairment.lacksRoom(node))
        .map(checks.of(TaskFactory.retainedSpec(TaskFactory.effective(service))))
        .anyMatch(Optional::isEmpty);
  }

  /** Excludes a task that is moving in from another node, because a move has its own timeout. */
  private static boolean mayReplace(Service service, Task task) {
    return !TaskSlot.isGlobal(service)
        && task.desiredState() == DesiredState.of(service)
        && DesiredState.isOfThisRun(service, task)
        && JobProgress.mayGetTask(service, TaskSlot.of(service, task))
        && task.runningMove().isEmpty();
  }
}

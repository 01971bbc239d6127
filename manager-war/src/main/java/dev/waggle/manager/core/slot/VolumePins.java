package dev.waggle.manager.core.slot;

import dev.waggle.manager.core.state.ClusterState;
import dev.waggle.model.id.NodeId;
import dev.waggle.model.id.ServiceId;
import dev.waggle.model.object.Node;
import dev.waggle.model.object.RetainedSpec;
import dev.waggle.model.object.Service;
import dev.waggle.model.object.Task;
import dev.waggle.model.policy.Labels;
import dev.waggle.model.policy.LocalVolumes;
import dev.waggle.model.policy.Policies;
import dev.waggle.model.task.TaskState;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;

/**
 * Which node has which pinned volume: by its label, or until then by a task that is bound there.
 */
public final class VolumePins {
  public static final int MOST_ON_A_NODE = 1_000;

  private final Map<String, Node> holders = new HashMap<>();
  private final Map<NodeId, Integer> counts = new HashMap<>();

  private VolumePins() {}

  public static VolumePins of(ClusterState state) {
    VolumePins pins = new VolumePins();
    state.nodes().forEach(node -> pins.take(Labels.pins(node.spec()), node));
    state.servicesWithPolicies().stream()
        .filter(service -> service.policies().pinned())
        .forEach(service -> pins.takeTasksOf(state, service.id()));
    return pins;
  }

  /**
   * Where live tasks of any service mount volumes: a deploy may pin a database after its backup.
   */
  public static VolumePins ofAllTasks(ClusterState state) {
    VolumePins pins = new VolumePins();
    state.retainedSpecs().stream()
        .filter(spec -> !LocalVolumes.of(spec.serviceName(), spec.taskTemplate(), 1).isEmpty())
        .map(RetainedSpec::serviceId)
        .distinct()
        .forEach(service -> pins.takeTasksOf(state, service));
    return pins;
  }

  private void takeTasksOf(ClusterState state, ServiceId service) {
    for (Task task : state.tasksOf(service)) {
      boundTo(state, task).ifPresent(node -> take(volumes(state, task), node));
    }
  }

  /**
   * The node on which the task may run. One that was given up on a lost node counts no more, or
   * nobody could take the pin off that node.
   */
  public static Optional<Node> boundTo(ClusterState state, Task task) {
    return task.nodeId()
        .filter(any -> !task.state().isBefore(TaskState.ASSIGNED) && !task.state().isTerminal())
        .filter(node -> DesiredState.isWanted(task) || !NodeStanding.isLost(state, node))
        .flatMap(state.nodes()::get);
  }

  /** The service's label counts, also for its older tasks. */
  public static boolean isPinned(ClusterState state, Task task) {
    return task.serviceId()
        .flatMap(state.services()::get)
        .map(Service::policies)
        .or(() -> state.specOf(task).flatMap(RetainedSpec::policies))
        .filter(Policies::pinned)
        .isPresent();
  }

  /** The task's named local volumes. */
  public static List<String> volumes(ClusterState state, Task task) {
    return state
        .specOf(task)
        .map(spec -> LocalVolumes.of(spec.serviceName(), spec.taskTemplate(), task.slot()))
        .orElse(List.of());
  }

  /** Those of the volumes that have no node get this one. */
  public void take(List<String> volumes, Node node) {
    for (String volume : volumes) {
      if (holders.putIfAbsent(volume, node) == null) {
        counts.merge(node.id(), 1, Integer::sum);
      }
    }
  }

  public Optional<Node> holder(String volume) {
    return Optional.ofNullable(holders.get(volume));
  }

  /** Why a task with these volumes may not run on the node. */
  public Optional<String> refusal(List<String> volumes, Node node) {
    long unpinned = volumes.stream().filter(volume -> !holders.containsKey(volume)).count();
    boolean full = unpinned > 0 && counts.getOrDefault(node.id(), 0) + unpinned > MOST_ON_A_NODE;
    return volumes.stream()
        .flatMap(
            volume ->
                holder(volume)
                    .filter(other -> !other.id().equals(node.id()))
                    .map(other -> has(other, volume))
                    .stream())
        .findFirst()
        .or(
            () ->
                Optional.of(node.displayName() + " has reached the limit of 1,000 pinned volumes")
                    .filter(any -> full));
  }

  public static String has(Node node, String volume) {
    return node.displayName() + " has volume " + volume;
  }
}

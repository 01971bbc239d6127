package dev.waggle.manager.core.agents.dispatch;

import dev.waggle.manager.core.agents.logs.LogSettings;
import dev.waggle.manager.core.deciders.policy.RegistrySecrets;
import dev.waggle.manager.core.deciders.policy.UnhealthyTasks;
import dev.waggle.manager.core.deciders.update.EarlyCheckRule;
import dev.waggle.manager.core.deciders.update.RegistryLogin;
import dev.waggle.manager.core.state.ClusterEvent;
import dev.waggle.manager.core.state.ClusterState;
import dev.waggle.manager.core.state.ObjectKind;
import dev.waggle.manager.core.state.data.TaskData;
import dev.waggle.model.id.NodeId;
import dev.waggle.model.id.TaskId;
import dev.waggle.model.object.Cluster;
import dev.waggle.model.object.Node;
import dev.waggle.model.object.RetainedSpec;
import dev.waggle.model.object.Secret;
import dev.waggle.model.object.Service;
import dev.waggle.model.object.StoredObject;
import dev.waggle.model.object.Task;
import dev.waggle.model.policy.Labels;
import dev.waggle.model.spec.Payload;
import dev.waggle.model.spec.Role;
import dev.waggle.model.spec.network.EndpointSpec;
import dev.waggle.model.task.TaskState;
import dev.waggle.protocol.AssignedTask;
import dev.waggle.protocol.AssignmentChange;
import dev.waggle.protocol.AssignmentSet;
import dev.waggle.protocol.Fence;
import dev.waggle.protocol.ManagerAddress;
import dev.waggle.protocol.ManagerMessage;
import dev.waggle.protocol.data.DataGuard;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.SortedSet;
import java.util.TreeSet;
import java.util.stream.Stream;

/** Computes an agent's assignments: the complete set, or the difference between two states. */
public final class AssignmentPlanner {
  private AssignmentPlanner() {}

  /**
   * Returns the nodes whose assignments the events may have changed.
   *
   * @param hasLogins whether registry secrets are in use; if so, reaching RUNNING changes a task's
   *     assignment, because its registry login is withdrawn
   */
  public static SortedSet<NodeId> affectedNodes(List<ClusterEvent> events, boolean hasLogins) {
    SortedSet<NodeId> nodes = new TreeSet<>();
    events.stream()
        .filter(event -> !isProgress(event, hasLogins ? TaskState.STARTING : TaskState.RUNNING))
        .flatMap(event -> Stream.concat(event.before().stream(), event.after().stream()))
        .forEach(object -> nodeOf(object).ifPresent(nodes::add));
    return nodes;
  }

  /** A task's progress towards running does not change its assignment. */
  private static boolean isProgress(ClusterEvent event, TaskState upTo) {
    return event.before().orElse(null) instanceof Task before
        && event.after().orElse(null) instanceof Task after
        && isAssigned(before)
        && after.state().isAfter(before.state())
        && !after.state().isAfter(upTo)
        && after.desiredState() == before.desiredState();
  }

  /**
   * Whether the event is about a registry secret, which any node may pull with, or changes what the
   * running tasks of a service do when they turn unhealthy.
   */
  static boolean affectsAllNodes(ClusterEvent event) {
    if (event.before().orElse(null) instanceof Service before
        && event.after().orElse(null) instanceof Service after) {
      return UnhealthyTasks.mayKeep(before) != UnhealthyTasks.mayKeep(after);
    }
    return event.ref().kind() == ObjectKind.SECRET
        && Stream.concat(event.before().stream(), event.after().stream())
            .anyMatch(object ->
                object instanceof Secret secret && Labels.registry(secret.spec()).isPresent());
  }

  private static Optional<NodeId> nodeOf(StoredObject object) {
    if (object instanceof Node node) {
      return Optional.of(node.id());
    }
    return object instanceof Task task ? task.nodeId() : Optional.empty();
  }

  /** All managers that have an address, in the order of their ids. */
  public static List<ManagerAddress> managers(ClusterState state) {
    return state.nodes().stream()
        .filter(node -> node.role() == Role.MANAGER)
        .filter(node -> node.bookkeeping().raftId().isPresent())
        .flatMap(node ->
            node.bookkeeping().clusterAddr().stream()
                .map(addr -> new ManagerAddress(node.id(), addr)))
        .toList();
  }

  /** Returns everything that the node has to run. {@code term} is this leader's Raft term. */
  static AssignmentSet completeSet(
      ClusterState state, NodeId node, long term, long sequence, EarlyCheckRule earlyCheckRule) {
    List<AssignedTask> tasks =
        state.tasksOn(node).stream()
            .filter(AssignmentPlanner::isAssigned)
            .map(task -> assignment(state, task, earlyCheckRule))
            .toList();
    NeededPayloads needed = NeededPayloads.of(state, node);
    return new AssignmentSet(
        fence(state, term),
        sequence,
        tasks,
        List.copyOf(needed.secrets().values()),
        List.copyOf(needed.configs().values()),
        Optional.of(LogSettings.of(state)));
  }

  /** Returns the change of the node's assignments between two states, if any. */
  static Optional<AssignmentChange> diff(
      ClusterState before,
      ClusterState after,
      NodeId node,
      long term,
      long sequence,
      EarlyCheckRule earlyCheckRule) {
    Map<TaskId, Task> previous = new LinkedHashMap<>();
    before.tasksOn(node).forEach(task -> previous.put(task.id(), task));
    List<AssignedTask> changed =
        after.tasksOn(node).stream()
            .filter(AssignmentPlanner::isAssigned)
            .filter(task ->
                needsSending(Optional.ofNullable(previous.get(task.id())), task)
                    || !login(before, task).equals(login(after, task))
                    || !dataGuard(before, task).equals(dataGuard(after, task))
                    || keepsUnhealthy(before, previous.getOrDefault(task.id(), task))
                        != keepsUnhealthy(after, task))
            .map(task -> assignment(after, task, earlyCheckRule))
            .toList();
    after.tasksOn(node).forEach(task -> previous.remove(task.id()));
    List<TaskId> removed =
        previous.values().stream().filter(AssignmentPlanner::isAssigned).map(Task::id).toList();

    NeededPayloads held = NeededPayloads.of(before, node);
    NeededPayloads needed = NeededPayloads.of(after, node);
    AssignmentChange change =
        new AssignmentChange(
            fence(after, term),
            sequence,
            changed,
            removed,
            needed.newSecrets(held),
            needed.droppedSecrets(held),
            needed.newConfigs(held),
            needed.droppedConfigs(held));
    return change.isEmpty() ? Optional.empty() : Optional.of(change);
  }

  /** Whether the task was given to an agent. It stays in the assignments until it is deleted. */
  private static boolean isAssigned(Task task) {
    return !task.state().isBefore(TaskState.ASSIGNED);
  }

  // Only a new task or desired state is sent, not a status or an ended task's freed addresses.
  private static boolean needsSending(Optional<Task> before, Task after) {
    return before
        .filter(AssignmentPlanner::isAssigned)
        .filter(previous -> previous.desiredState() == after.desiredState())
        .isEmpty();
  }

  private static AssignedTask assignment(
      ClusterState state, Task task, EarlyCheckRule earlyCheckRule) {
    RetainedSpec spec =
        state
            .specWithDefaultsOf(task)
            .orElseThrow(() -> new AssertionError("no spec retained for task " + task.id()));
    // An old release's token may have expired. It comes last, in case the newer one is refused.
    Optional<Service> service =
        mayPull(task) ? state.services().get(spec.serviceId()) : Optional.empty();
    Optional<String> newest =
        service.flatMap(own -> RegistryLogin.forRetained(own, spec)).or(spec::registryAuth);
    List<String> logins =
        login(state, task).isPresent()
            ? RegistrySecrets.logins(state, spec.taskTemplate(), newest)
            : Stream.concat(newest.stream(), spec.registryAuth().stream()).distinct().toList();
    return new AssignedTask(
        task.withSpec(spec.taskTemplate()),
        spec.serviceName(),
        spec.serviceLabels(),
        spec.endpoint().map(EndpointSpec::portsOrEmpty).orElse(List.of()),
        logins.stream().findFirst(),
        spec.policiesOrNone().run(),
        dataGuard(state, task),
        logins.stream().skip(1).findFirst(),
        earlyCheckRule.earlyChecks(state, task),
        keepsUnhealthy(state, task) ? Optional.of(true) : Optional.empty());
  }

  private static boolean keepsUnhealthy(ClusterState state, Task task) {
    return !UnhealthyTasks.isOver(task)
        && task.serviceId()
            .flatMap(state.services()::get)
            .filter(UnhealthyTasks::mayKeep)
            .isPresent();
  }

  /** Returns the node's pre-start check of the task's volumes; empty once the task has started. */
  private static Optional<DataGuard> dataGuard(ClusterState state, Task task) {
    return task.state().isBefore(TaskState.RUNNING)
        ? new TaskData(state, task).guard()
        : Optional.empty();
  }

  /** Returns the task's registry credentials, but only while it may still pull its image. */
  private static Optional<Payload> login(ClusterState state, Task task) {
    return mayPull(task) && state.hasRegistrySecrets()
        ? state
            .specOf(task)
            .flatMap(spec -> RegistrySecrets.of(state, spec.taskTemplate()))
            .flatMap(secret -> secret.spec().data())
        : Optional.empty();
  }

  private static boolean mayPull(Task task) {
    return task.state().isBefore(TaskState.RUNNING)
        && task.desiredState().isBefore(TaskState.SHUTDOWN);
  }

  static ManagerMessage.NodeRemoved removalNotice(ClusterState state, long term) {
    return new ManagerMessage.NodeRemoved(fence(state, term));
  }

  static Fence fence(ClusterState state, long term) {
    Cluster cluster =
        state.cluster().orElseThrow(() -> new AssertionError("assignments without a cluster"));
    return new Fence(cluster.id(), cluster.bookkeeping().epoch(), term, state.appliedIndex());
  }
}

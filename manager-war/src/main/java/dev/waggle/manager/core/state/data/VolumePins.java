package dev.waggle.manager.core.state.data;

import dev.waggle.manager.core.state.ClusterState;
import dev.waggle.manager.core.state.slot.DesiredState;
import dev.waggle.manager.core.state.slot.NodeConditions;
import dev.waggle.model.id.NodeId;
import dev.waggle.model.id.ServiceId;
import dev.waggle.model.object.Node;
import dev.waggle.model.object.RetainedSpec;
import dev.waggle.model.object.Service;
import dev.waggle.model.object.Task;
import dev.waggle.model.policy.AnonymousVolumes;
import dev.waggle.model.policy.DataCommands;
import dev.waggle.model.policy.Labels;
import dev.waggle.model.policy.LocalData;
import dev.waggle.model.policy.Policies;
import dev.waggle.model.spec.service.ServiceSpec;
import dev.waggle.model.task.TaskState;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.NavigableMap;
import java.util.NavigableSet;
import java.util.Optional;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.function.Function;
import java.util.stream.Stream;

/** Maps pinned data to its node: by the node's label, or before that by an assigned task. */
public final class VolumePins {
  public static final int MAX_ON_A_NODE = 1_000;

  private final ClusterState state;
  private final NavigableMap<String, Node> holders = new TreeMap<>();
  private final Map<NodeId, Integer> counts = new HashMap<>();
  private final NavigableSet<String> moved = new TreeSet<>();
  private final DataClaims claims;

  private VolumePins(ClusterState state, DataClaims claims) {
    this.state = state;
    this.claims = claims;
  }

  public static VolumePins of(ClusterState state) {
    VolumePins pins = new VolumePins(state, new DataClaims(state));
    state.nodes().forEach(node -> Labels.pins(node.spec()).forEach(key -> pins.assign(key, node)));
    state
        .nodes()
        .forEach(node -> NodePins.oldCopies(node).forEach(old -> pins.moved.add(old.key())));
    state.servicesWithPolicies().stream()
        .filter(service -> service.policies().pinned())
        .forEach(service -> pins.assignTasksOf(service.id(), TaskData::claimed));
    return pins;
  }

  /** Locates data by live tasks' mounts: a backup job may start before its database is pinned. */
  public VolumePins inUse() {
    VolumePins pins = new VolumePins(state, claims);
    state.retainedSpecs().stream()
        .filter(spec -> !spec.taskTemplate().containerOrEmpty().mountsOrEmpty().isEmpty())
        .map(RetainedSpec::serviceId)
        .distinct()
        .filter(id ->
            state.services().get(id).stream().allMatch(found -> found.dataPolicy().followsPins()))
        .forEach(service -> pins.assignTasksOf(service, TaskData::mounted));
    return pins;
  }

  private void assignTasksOf(ServiceId service, Function<TaskData, List<LocalData>> dataOf) {
    for (Task task : state.tasksOf(service)) {
      Node node = boundTo(state, task).orElse(null);
      if (node != null) {
        // A lost node may return after a reset, with a task that has yet to stop.
        dataOf.apply(new TaskData(state, task)).stream()
            .filter(data -> !NodePins.isGivenUp(node, data.key()))
            .forEach(data -> assign(data.key(), node));
      }
    }
  }

  /**
   * Returns the node on which the task may be running. A stopping task on a lost node is ignored;
   * otherwise the pin could never be removed from that node.
   */
  public static Optional<Node> boundTo(ClusterState state, Task task) {
    if (task.state().isBefore(TaskState.ASSIGNED) || task.state().isTerminal()) {
      return Optional.empty();
    }
    return task.nodeId()
        .filter(node -> DesiredState.isWanted(task) || !NodeConditions.isLost(state, node))
        .flatMap(state.nodes()::get);
  }

  public boolean isEmpty() {
    return holders.isEmpty() && moved.isEmpty() && claims.isEmpty();
  }

  public DataClaims claims() {
    return claims;
  }

  /** The data that ties the task to a node, or will once it has one. */
  public List<LocalData> pinnedData(Task task) {
    TaskData taskData = new TaskData(state, task);
    boolean inherits =
        task.state().isBefore(TaskState.ASSIGNED) && taskData.dataPolicy().pinsAnonymous();
    return Stream.concat(
            taskData
                .service()
                .map(service -> pinnedData(service, taskData.declared(), task.slot()))
                .orElseGet(taskData::claimed)
                .stream(),
            inherits ? task.dataHint().kept().stream().map(LocalData::volume) : Stream.empty())
        .distinct()
        .toList();
  }

  /** Returns the data that would tie a new task in this slot to a node. */
  public List<LocalData> pinnedData(Service service, long slot) {
    return pinnedData(service, DataClaims.mounted(service.spec(), slot), slot);
  }

  /** Whether the service has one replica at most, and a second would write to the same data. */
  public boolean isSingleWriter(Service service) {
    return service.spec().replicas() <= 1 && sharedByReplicas(service).isPresent();
  }

  /** Returns pinned data that all replicas would write to, unless the service allows that. */
  public Optional<LocalData> sharedByReplicas(Service service) {
    if (service.policies().autoscale().isPresent() || service.policies().volumeRules().overlap()) {
      return Optional.empty();
    }
    return pinnedData(service, 1).stream()
        .filter(LocalData::writable)
        .filter(pinnedData(service, 2)::contains)
        .findFirst();
  }

  private List<LocalData> pinnedData(Service service, List<LocalData> mounted, long slot) {
    Policies policies = service.policies();
    String prefix = AnonymousVolumes.prefix(service.name(), slot);
    return Stream.concat(
            mounted.stream()
                .filter(data ->
                    service.dataPolicy().followsPins()
                        && ((isPinned(data) && !isUnrelatedPath(service.spec(), data))
                            || (policies.pinned() && policies.volumeRules().covers(data)))),
            Stream.of(holders.navigableKeySet(), moved)
                .flatMap(keys -> keys.subSet(prefix, prefix + Character.MAX_VALUE).stream())
                .distinct()
                .filter(key ->
                    service.dataPolicy().keepsAnonymous(true)
                        && AnonymousVolumes.serviceOf(key).isPresent())
                .map(LocalData::volume))
        .toList();
  }

  /** Whether the path is pinned on a node that the spec excludes, and so is unrelated data. */
  public boolean isUnrelatedPath(ServiceSpec spec, LocalData data) {
    return data.isBind()
        && holder(data).filter(DataGroup.allowedFor(List.of(spec)).negate()).isPresent()
        && state.nodes().stream()
            .filter(node -> NodePins.note(node, data.key()).movedAway())
            .noneMatch(DataGroup.allowedFor(List.of(spec)));
  }

  /** Whether the data has a node, or needs one: for a pinned service, or to avoid an old copy. */
  public boolean isPinned(LocalData data) {
    return holders.containsKey(data.key()) || claims.has(data) || moved.contains(data.key());
  }

  /** Assigns the node to each item of data that has none yet. */
  public void assign(List<LocalData> data, Node node) {
    data.forEach(one -> assign(one.key(), node));
  }

  private void assign(String key, Node node) {
    if (holders.putIfAbsent(key, node) == null) {
      counts.merge(node.id(), 1, Integer::sum);
    }
  }

  public Optional<Node> holder(LocalData data) {
    return Optional.ofNullable(holders.get(data.key()));
  }

  public List<LocalData> withoutNode(List<LocalData> data) {
    return data.stream().filter(one -> holder(one).isEmpty()).toList();
  }

  /** Why a task with this data may not run on the node. */
  public Optional<String> refusal(List<LocalData> data, Node node) {
    for (LocalData one : data) {
      Node holder = holders.get(one.key());
      if (holder != null && !holder.id().equals(node.id())) {
        return Optional.of(describe(holder, one));
      }
      if (holder == null
          && NodePins.isGivenUp(node, one.key())
          && !NodeConditions.isLost(state, node.id())) {
        return Optional.of(
            "%s has an old copy of %s: delete it with \"%s\""
                .formatted(
                    node.displayName(),
                    one.kindAndName(),
                    DataCommands.remove(NodePins.argument(one), node.id().value())));
      }
    }
    int added = withoutNode(data).size();
    return added > 0 && counts.getOrDefault(node.id(), 0) + added > MAX_ON_A_NODE
        ? Optional.of(node.displayName() + " has reached the limit of 1,000 pinned volumes")
        : Optional.empty();
  }

  public static String describe(Node node, LocalData data) {
    return node.displayName() + " has " + data.kindAndName();
  }
}

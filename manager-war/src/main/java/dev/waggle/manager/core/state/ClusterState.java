package dev.waggle.manager.core.state;

import dev.waggle.model.id.ConfigId;
import dev.waggle.model.id.ConsoleSessionId;
import dev.waggle.model.id.NetworkId;
import dev.waggle.model.id.NodeId;
import dev.waggle.model.id.SecretId;
import dev.waggle.model.id.ServiceId;
import dev.waggle.model.id.TaskId;
import dev.waggle.model.id.VolumeId;
import dev.waggle.model.object.Cluster;
import dev.waggle.model.object.Config;
import dev.waggle.model.object.ConsoleSession;
import dev.waggle.model.object.Network;
import dev.waggle.model.object.Node;
import dev.waggle.model.object.RetainedSpec;
import dev.waggle.model.object.Secret;
import dev.waggle.model.object.Service;
import dev.waggle.model.object.StackRevision;
import dev.waggle.model.object.StackValues;
import dev.waggle.model.object.StoredImage;
import dev.waggle.model.object.StoredObject;
import dev.waggle.model.object.Task;
import dev.waggle.model.object.Volume;
import dev.waggle.model.spec.Driver;
import dev.waggle.model.spec.service.TaskSpec;
import java.util.Comparator;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.SortedSet;
import java.util.stream.Stream;

/**
 * The whole cluster at one index of the log: immutable, equal on every manager that applied the
 * same entries. Indexes are derived and never leave this package as anything but look-ups.
 */
public final class ClusterState {
  /**
   * The bytes of secrets and configs that count as one object. They are in memory up to five times:
   * in the state, the log, and a snapshot in transit.
   */
  private static final long BYTES_PER_OBJECT = 1_024;

  /** The spec characters that count as one object. A spec is stored up to three times. */
  private static final long CHARS_PER_OBJECT = 512;

  final Position position;
  final RecentRequests requests;
  final Tables tables;
  final TaskIndexes taskIndexes;
  final ServiceIndexes serviceIndexes;
  final PayloadIndex<SecretId> secretIndex;
  final PayloadIndex<ConfigId> configIndex;
  final RevisionIndex revisionIndex;
  private final AllocationIndex allocations;

  record Position(long index, long term, long clusterMillis) {}

  ClusterState(StateBuilder b) {
    position = b.position;
    requests = b.requests;
    tables = new Tables(b.tables);
    taskIndexes = b.taskIndexes.build();
    serviceIndexes = b.serviceIndexes;
    secretIndex = b.secretIndex;
    configIndex = b.configIndex;
    revisionIndex = b.revisionIndex;
    allocations = b.allocations;
  }

  /** The state before the first entry. */
  public static ClusterState empty() {
    return new StateBuilder().build();
  }

  /** Index of the last entry that this state contains. */
  public long appliedIndex() {
    return position.index;
  }

  /** The log's term of that entry. */
  public long appliedTerm() {
    return position.term;
  }

  /** Cluster time, in milliseconds; never goes back from one index to the next. */
  public long clusterMillis() {
    return position.clusterMillis;
  }

  /** The forwarded request of this id, if it is among the last 10,000 that were answered. */
  public Optional<AnsweredRequest> answered(String requestId) {
    return requests.get(requestId);
  }

  /** The cluster object; empty before {@code swarm init} has written it. */
  public Optional<Cluster> cluster() {
    return tables.<String, Cluster>of(ObjectKind.CLUSTER).stream().findFirst();
  }

  public Cluster.Settings settings() {
    return cluster().map(swarm -> swarm.bookkeeping().settings()).orElse(Cluster.Settings.DEFAULT);
  }

  /** Returns whether the node was removed from this swarm. Node ids are never reused. */
  public boolean wasRemoved(NodeId node) {
    return cluster()
        .filter(swarm -> swarm.bookkeeping().removedNodes().containsKey(node.value()))
        .isPresent();
  }

  public Table<NodeId, Node> nodes() {
    return tables.of(ObjectKind.NODE);
  }

  public Table<NetworkId, Network> networks() {
    return tables.of(ObjectKind.NETWORK);
  }

  public Table<SecretId, Secret> secrets() {
    return tables.of(ObjectKind.SECRET);
  }

  public Table<ConfigId, Config> configs() {
    return tables.of(ObjectKind.CONFIG);
  }

  public Table<VolumeId, Volume> volumes() {
    return tables.of(ObjectKind.VOLUME);
  }

  /** The stored images, by name. */
  public Table<String, StoredImage> images() {
    return tables.of(ObjectKind.IMAGE);
  }

  public Table<ServiceId, Service> services() {
    return tables.of(ObjectKind.SERVICE);
  }

  public Table<String, RetainedSpec> retainedSpecs() {
    return tables.of(ObjectKind.RETAINED_SPEC);
  }

  public Table<TaskId, Task> tasks() {
    return tables.of(ObjectKind.TASK);
  }

  /** Links and sessions of the console, also those that have expired by the wall clock. */
  public Table<ConsoleSessionId, ConsoleSession> consoleSessions() {
    return tables.of(ObjectKind.CONSOLE_SESSION);
  }

  public Table<String, StackRevision> stackRevisions() {
    return tables.of(ObjectKind.STACK_REVISION);
  }

  /** By the stack's name. */
  public Table<String, StackValues> stackValues() {
    return tables.of(ObjectKind.STACK_VALUES);
  }

  /** Returns the stack's revisions, newest first. */
  public List<StackRevision> revisionsOf(String stack) {
    return stackRevisions()
        .from(stack + "/")
        .map(Map.Entry::getValue)
        .takeWhile(revision -> revision.stack().equals(stack))
        .sorted(Comparator.comparingLong(StackRevision::number).reversed())
        .toList();
  }

  public long revisionBytes() {
    return revisionIndex.bytes();
  }

  /** Whether a rollback of some stack needs the secret or config with this id. */
  public boolean isInRevision(String payloadId) {
    return revisionIndex.byPayload().count(payloadId) > 0;
  }

  /** The services with the stack's label, in the order of their ids. */
  public List<Service> servicesOfStack(String stack) {
    return services(serviceIndexes.byStack().get(stack));
  }

  public boolean hasStack(String stack) {
    return serviceIndexes.byStack().count(stack) > 0;
  }

  /** Returns the allocated subnets, addresses and ports. */
  public AllocationIndex allocations() {
    return allocations;
  }

  /** The spec that the task was made from; retained as long as a task refers to it. */
  public Optional<RetainedSpec> specOf(Task task) {
    return task.serviceId()
        .flatMap(id -> retainedSpecs().get(RetainedSpec.key(id, task.bookkeeping().specVersion())));
  }

  public TaskSpec templateOf(Task task) {
    return specOf(task).map(RetainedSpec::taskTemplate).orElse(TaskSpec.EMPTY);
  }

  /** Returns the task's spec with the swarm's current defaults, which affect new containers. */
  public Optional<RetainedSpec> specWithDefaultsOf(Task task) {
    Optional<Driver> logs = cluster().flatMap(swarm -> swarm.spec().defaultLogDriver());
    return specOf(task)
        .map(spec ->
            logs.isEmpty() || spec.taskTemplate().logDriver().filter(Driver::isSet).isPresent()
                ? spec
                : spec.withTaskTemplate(spec.taskTemplate().withLogDriver(logs)));
  }

  /** Tasks of the service, in the order of their ids. */
  public List<Task> tasksOf(ServiceId service) {
    // For a large service, scanning all tasks is cheaper than looking each one up.
    return taskCountOf(service) > tasks().size() / 4
        ? tasks().stream()
            .filter(task -> task.serviceId().filter(service::equals).isPresent())
            .toList()
        : streamTasksOf(service).toList();
  }

  /** Returns the service's tasks lazily, for searches that stop early. */
  public Stream<Task> streamTasksOf(ServiceId service) {
    return taskIndexes.byService().get(service).map(id -> tasks().get(id).orElseThrow());
  }

  /** Whether a task of this spec has not ended. */
  public boolean hasLiveTask(RetainedSpec spec) {
    return streamTasksOf(spec.serviceId())
        .filter(task -> task.bookkeeping().specVersion() == spec.specVersion())
        .anyMatch(task -> !task.state().isTerminal());
  }

  public ServiceTasks slotsOf(ServiceId service) {
    return taskIndexes.bySlot().get(service).orElse(ServiceTasks.NONE);
  }

  /** Tasks of the service with that slot number, in the order of their ids. */
  public List<Task> tasksIn(ServiceId service, long slot) {
    return slotsOf(service).in(slot).stream().map(id -> tasks().get(id).orElseThrow()).toList();
  }

  /** Returns the service's retained specs, even if the service was removed. */
  public Stream<RetainedSpec> specsOf(ServiceId service) {
    String prefix = service.value() + ".";
    return retainedSpecs()
        .from(prefix)
        .takeWhile(row -> row.getKey().startsWith(prefix))
        .map(Map.Entry::getValue);
  }

  /** Returns the service's {@link #unassignedTasks}. */
  public List<Task> unassignedTasksOf(ServiceId service) {
    Table<TaskId, Task> all = taskIndexes.unassigned();
    return (all.size() < taskCountOf(service)
            ? all.stream().filter(task -> task.serviceId().equals(Optional.of(service)))
            : taskIndexes.byService().get(service).flatMap(id -> all.get(id).stream()))
        .toList();
  }

  /** How many tasks the service has, in whatever state. */
  public int taskCountOf(ServiceId service) {
    return taskIndexes.byService().count(service);
  }

  /** Tasks on the node, in the order of their ids. */
  public List<Task> tasksOn(NodeId node) {
    return List.copyOf(taskIndexes.byNode().on(node));
  }

  /** Returns a handle for detecting changes of the node or its tasks; empty if unknown. */
  public Optional<NodeContent> contentOf(NodeId node) {
    return nodes().get(node).map(found -> new NodeContent(found, taskIndexes.byNode().stamp(node)));
  }

  /** Returns the number of the node's tasks that should run and have not ended, in O(1). */
  public int activeTasksOn(NodeId node) {
    return taskIndexes.byNode().activeOn(node);
  }

  /** Tasks that no agent has been told of yet: observed state below ASSIGNED. */
  public List<Task> unassignedTasks() {
    return List.copyOf(taskIndexes.unassigned().values());
  }

  /** The live tasks of slots that keep failing. */
  public List<Task> loopingTasks() {
    return List.copyOf(taskIndexes.looping().values());
  }

  /** Running tasks that fail their health check, or have recovered and still have a reprieve. */
  public List<Task> unhealthyTasks() {
    return List.copyOf(taskIndexes.unhealthy().values());
  }

  /** Replacements that wait for their delayed start. */
  public List<Task> delayedTasks() {
    return List.copyOf(taskIndexes.delayed().values());
  }

  /** The tasks that are starting on one node to replace a task that still runs on another. */
  public List<Task> movingTasks() {
    return List.copyOf(taskIndexes.moving().values());
  }

  /** Returns whether the task is being replaced by a move to another node. */
  public boolean isMovingAway(Task task) {
    return taskIndexes.byMovedFrom().count(task.id()) > 0;
  }

  /** Services that have a policy, or once had one. */
  public Table<ServiceId, Service> servicesWithPolicies() {
    return serviceIndexes.withPolicies();
  }

  public boolean hasUnassignedTasks() {
    return !taskIndexes.unassigned().isEmpty();
  }

  /** Services that have tasks, whether they still exist or not. */
  public Stream<ServiceId> servicesWithTasks() {
    return taskIndexes.byService().keys();
  }

  /** Services with a rolling update, or a rollback, under way. */
  public SortedSet<ServiceId> updatingServices() {
    return serviceIndexes.updating();
  }

  /** Finds a service by name, ignoring case. Names are unique regardless of case. */
  public Optional<Service> serviceNamed(String name) {
    return serviceIndexes.byName().get(NameKey.of(name)).findFirst().flatMap(services()::get);
  }

  /** The current secret of this name, without regard to case. */
  public Optional<Secret> secretNamed(String name) {
    return secretIndex.byName().get(NameKey.of(name)).findFirst().flatMap(secrets()::get);
  }

  /** The current config of this name, without regard to case. */
  public Optional<Config> configNamed(String name) {
    return configIndex.byName().get(NameKey.of(name)).findFirst().flatMap(configs()::get);
  }

  /** Services whose spec uses the secret, in the order of their ids. */
  public List<Service> servicesUsing(SecretId secret) {
    return services(serviceIndexes.bySecret().get(secret.value()));
  }

  /** Services whose spec uses the config, in the order of their ids. */
  public List<Service> servicesUsing(ConfigId config) {
    return services(serviceIndexes.byConfig().get(config.value()));
  }

  /** Whether the previous spec of some service uses the secret or config with this id. */
  public boolean isInPreviousSpec(String payloadId) {
    return serviceIndexes.byPreviousPayload().count(payloadId) > 0;
  }

  public boolean hasRegistrySecrets() {
    return !secretIndex.byRegistry().isEmpty();
  }

  /** Returns the current secret for a registry prefix; of legacy duplicates, the first by name. */
  public Optional<Secret> registrySecret(String prefix) {
    return secretIndex
        .byRegistry()
        .get(prefix)
        .flatMap(id -> secrets().get(id).stream())
        .min(Comparator.comparing(Secret::name));
  }

  /** Returns the secrets replaced by a newer one of the same name, sorted by name and id. */
  public List<Secret> supersededSecrets() {
    return secretIndex.allSuperseded().flatMap(id -> secrets().get(id).stream()).toList();
  }

  /** Returns the configs replaced by a newer one of the same name. */
  public List<Config> supersededConfigs() {
    return configIndex.allSuperseded().flatMap(id -> configs().get(id).stream()).toList();
  }

  /** Returns the total {@link PayloadSize} of all secrets and configs. */
  public long payloadBytes() {
    return secretIndex.bytes() + configIndex.bytes();
  }

  /** Counts user-created objects and existing tasks. A large object counts as several. */
  public long objectCount() {
    return userObjects() + tasks().size();
  }

  /** Counts user-created objects and the desired tasks of replicated services and jobs. */
  public long desiredObjects() {
    return userObjects() + serviceIndexes.wantedTasks();
  }

  /** Counts the tasks' network attachments. Each is a copy as large as an object. */
  public long attachmentCount() {
    return taskIndexes.attachments();
  }

  /** Returns the weight of one task, in objects, for each global service or job. */
  public Table<ServiceId, Long> globalWeights() {
    return serviceIndexes.globalWeights();
  }

  /** The tasks' share of {@link #desiredObjects}. */
  public long desiredTasks() {
    return serviceIndexes.wantedTasks();
  }

  private long userObjects() {
    return (long) services().size()
        + networks().size()
        + secrets().size()
        + configs().size()
        + volumes().size()
        + Math.max(0, payloadBytes() / BYTES_PER_OBJECT - secrets().size() - configs().size())
        + revisionBytes() / BYTES_PER_OBJECT
        + serviceIndexes.excessText() / CHARS_PER_OBJECT;
  }

  private List<Service> services(Stream<ServiceId> ids) {
    return ids.flatMap(id -> services().get(id).stream()).toList();
  }

  public Optional<StoredObject> find(ObjectRef ref) {
    return tables.find(ref);
  }

  /** The object of the same kind and key. */
  Optional<StoredObject> current(StoredObject object) {
    return tables.current(object);
  }

  /** Every object, in the order in which a snapshot holds them. */
  public Stream<StoredObject> objects() {
    return tables.objects();
  }

  public Snapshot snapshot() {
    return new Snapshot(
        position.index, position.term, position.clusterMillis, requests.all(), objects().toList());
  }

  /** The state that a snapshot was taken of. */
  public static ClusterState of(Snapshot snapshot) {
    StateBuilder b = new StateBuilder();
    b.position = new Position(snapshot.index(), snapshot.term(), snapshot.clusterMillis());
    b.recordAnswers(snapshot.answered());
    SharedNetworks networks = new SharedNetworks();
    snapshot
        .objects()
        .forEach(one -> b.change(Optional.empty(), Optional.of(networks.intern(one))));
    return b.build();
  }

  ClusterState movedTo(long index, long term, long clusterMillis) {
    StateBuilder b = new StateBuilder(this);
    b.moveTo(index, term, clusterMillis);
    return b.build();
  }
}

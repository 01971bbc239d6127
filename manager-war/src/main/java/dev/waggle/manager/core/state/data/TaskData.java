package dev.waggle.manager.core.state.data;

import dev.waggle.manager.core.state.ClusterState;
import dev.waggle.manager.core.state.slot.TaskMounts;
import dev.waggle.model.object.Node;
import dev.waggle.model.object.RetainedSpec;
import dev.waggle.model.object.Service;
import dev.waggle.model.object.Task;
import dev.waggle.model.object.service.Release;
import dev.waggle.model.policy.AnonymousVolumes;
import dev.waggle.model.policy.DataPolicy;
import dev.waggle.model.policy.DatabaseServer;
import dev.waggle.model.policy.Labels;
import dev.waggle.model.policy.LocalData;
import dev.waggle.model.policy.MountKind;
import dev.waggle.model.policy.Policies;
import dev.waggle.model.spec.service.ServiceMode;
import dev.waggle.model.spec.service.ServiceSpec;
import dev.waggle.model.spec.service.TaskSpec;
import dev.waggle.model.spec.volume.Mount;
import dev.waggle.model.task.TaskState;
import dev.waggle.protocol.data.DataGuard;
import java.util.List;
import java.util.Optional;
import java.util.stream.Stream;

/** The volumes and host paths of one task. Pinned data ties its tasks to the node that has it. */
public record TaskData(ClusterState state, Task task) {
  private static final ServiceSpec ONE_REPLICA =
      ServiceSpec.of("", TaskSpec.EMPTY, ServiceMode.Replicated.ONE);

  /** Returns the service's current policies, which also apply to its older tasks. */
  public Policies policies() {
    return service()
        .map(Service::policies)
        .or(() -> state.specOf(task).flatMap(RetainedSpec::policies))
        .orElse(Policies.NONE);
  }

  /** A removed service's mode is unknown, so its tasks count as a single replica's. */
  DataPolicy dataPolicy() {
    return service()
        .map(Service::dataPolicy)
        .orElseGet(() -> new DataPolicy(ONE_REPLICA, policies().withAutoscale(Optional.empty())));
  }

  /** Returns the task's service. Until an update that drops the pin is over, old tasks keep it. */
  public Optional<Service> service() {
    return task.serviceId().flatMap(state.services()::get).map(this::withOldPin);
  }

  private Service withOldPin(Service service) {
    Policies old = service.lastGood().map(Release::policies).orElse(Policies.NONE);
    boolean dropsPin =
        old.pinned() && !service.policies().pinned() && service.hasUnfinishedUpdate();
    return dropsPin && task.bookkeeping().specVersion() != service.bookkeeping().specVersion()
        ? service.withPolicyState(policy -> policy.withPolicies(old))
        : service;
  }

  /** Returns all mounted local data that outlives the task. */
  public List<LocalData> mounted() {
    return TaskMounts.all(state, task);
  }

  public boolean mounts(LocalData data) {
    return mounted().stream().anyMatch(own -> own.key().equals(data.key()));
  }

  List<LocalData> declared() {
    return TaskMounts.declared(state, task);
  }

  public List<LocalData> keptVolumes() {
    return TaskMounts.keptVolumes(state, task);
  }

  /** Returns the data that the service's own labels pin to the node where the task starts. */
  public List<LocalData> claimed() {
    Policies policies = policies();

    return Stream.concat(
            policies.pinned()
                ? declared().stream().filter(policies.volumeRules()::covers)
                : Stream.empty(),
            dataPolicy().pinsAnonymous() ? keptVolumes().stream() : Stream.<LocalData>empty())
        .toList();
  }

  /** Whether the slot's next task must wait for this one to end, even with start-first. */
  public boolean isSoleWriter() {
    Optional<Service> service = service();
    if (service
        .filter(own -> DataWriters.isDatabase(state, own, state.templateOf(task)))
        .isPresent()) {
      return true;
    }
    DataPolicy policy = dataPolicy();
    boolean allowsOverlap =
        policies().volumeRules().overlap() && !DatabaseServer.hasImage(state.templateOf(task));
    if (allowsOverlap || policy.ignoresPins()) {
      return false;
    }
    // Until the task runs, its node may not have reported the image's volumes.
    return ((policy.keepsAnonymous(false) || keepsDataByDefault())
            && task.state().isBefore(TaskState.RUNNING))
        || (policy.keepsAnonymous(true) && !keptVolumes().isEmpty())
        || pinnedHere()
            .filter(LocalData::writable)
            .anyMatch(data ->
                service.stream().noneMatch(own -> DataWriters.mayOverlap(state, own, data)));
  }

  /**
   * No label stores this, so an older stack gains it with an empty plan. Docker's stacks do not.
   */
  private boolean keepsDataByDefault() {
    return service()
        .filter(own -> own.dataPolicy().keepsDataByDefault() && DataWriters.isDeployed(state, own))
        .isPresent();
  }

  private Stream<LocalData> pinnedHere() {
    return Stream.concat(
        claimed().stream(),
        declared().stream()
            .filter(data -> node().filter(own -> NodePins.has(own, data.key())).isPresent()));
  }

  private Optional<Node> node() {
    return task.nodeId().flatMap(state.nodes()::get);
  }

  /** Returns the pinned data that the agent must check and keep for this task. */
  public Optional<DataGuard> guard() {
    Node node = node().orElse(null);
    if (node == null || dataPolicy().ignoresPins()) {
      return Optional.empty();
    }
    List<String> ofSlot =
        Labels.pins(node.spec()).stream()
            .filter(pin -> TaskMounts.isOfSlot(state, task, pin))
            .toList();
    boolean keeps = dataPolicy().keepsAnonymous(!ofSlot.isEmpty());
    List<String> pinned =
        Stream.concat(pinnedHere().map(LocalData::key), keeps ? ofSlot.stream() : Stream.empty())
            .distinct()
            .toList();
    List<String> expected = pinned.stream().filter(key -> NodePins.isWritten(node, key)).toList();
    if (!keeps && keepsDataByDefault()) {
      return Optional.of(new DataGuard(pinned, expected, true, mayShare(), Optional.of(true)));
    }
    return keeps || !pinned.isEmpty()
        ? Optional.of(new DataGuard(pinned, expected, keeps, mayShare()))
        : Optional.empty();
  }

  /** A job is no server, and a slot that has run here with the same data only continues. */
  private boolean mayShare() {
    return task.jobIteration().isPresent()
        || policies().volumeRules().overlap()
        || task.serviceId().stream()
            .flatMap(service -> state.tasksIn(service, task.slot()).stream())
            .filter(old -> !old.id().equals(task.id()) && old.nodeId().equals(task.nodeId()))
            .filter(old -> old.desiredState() != TaskState.REMOVE)
            .map(old -> new TaskData(state, old))
            .anyMatch(old -> old.hasRun() && old.declared().containsAll(declared()));
  }

  /** Whether its container is known to have run, so that all its data exists. */
  public boolean hasRun() {
    return task.state() == TaskState.RUNNING
        || task.state() == TaskState.COMPLETE
        || task.bookkeeping().startedAtMillis().isPresent()
        || task.status().containerStatus().filter(container -> container.pid() > 0).isPresent();
  }

  public boolean hasRunWithData() {
    return hasRun() && !(mounted().isEmpty() && task.anonymousVolumes().isEmpty());
  }

  /** Whether the task has pinned data, or is the only one that writes its own. */
  public boolean followsData() {
    return hasPinnedData()
        || (dataPolicy().followsPins() && mounted().stream().anyMatch(LocalData::writable));
  }

  public boolean hasPinnedData() {
    return guard().filter(guard -> !guard.pinned().isEmpty()).isPresent();
  }

  /** Whether the task has more anonymous volumes than the spec, as from an image's VOLUME. */
  public boolean hasExtraVolumes(ServiceSpec spec) {
    return task.anonymousVolumes().size()
        > mountsOf(spec.taskTemplateOrEmpty()).filter(AnonymousVolumes::isAnonymous).count();
  }

  /** Whether data keeps the task on its node, including data that it is about to write and pin. */
  public boolean isTiedToNode(VolumePins pins) {
    boolean single = service().map(Service::spec).filter(ServiceSpec::isSingle).isPresent();
    return !pins.pinnedData(task).isEmpty()
        || !claimed().isEmpty()
        || (single && task.dataHint().lastNode().equals(task.nodeId()));
  }

  /** Whether local data, pinned or not, keeps the task on a node that shuts down. */
  boolean staysThroughShutdown() {
    TaskSpec spec = state.templateOf(task);
    // A node reports the image's volumes together with the container.
    boolean knowsVolumes =
        task.status().containerStatus().filter(own -> !own.containerId().isEmpty()).isPresent();
    return !dataPolicy().ignoresPins()
        && ((!knowsVolumes && isSoleWriter())
            || !mounted().isEmpty()
            || mountsOf(spec).anyMatch(TaskData::mayHoldData));
  }

  private static Stream<Mount> mountsOf(TaskSpec spec) {
    return spec.containerOrEmpty().mountsOrEmpty().stream();
  }

  /** Whether the mount may hold local data, including kinds that cannot be pinned. */
  private static boolean mayHoldData(Mount mount) {
    return switch (MountKind.of(mount)) {
      case PATH, UNPINNABLE_PATH, SYSTEM_PATH -> mount.isWritable();
      case VOLUME, TEMPLATED_VOLUME, PLUGIN -> true;
      case UNPINNABLE_VOLUME, ANONYMOUS, SOCKET, OFF_DISK, CLUSTER, OTHER -> false;
    };
  }
}

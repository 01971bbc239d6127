package dev.waggle.manager.core.state.slot;

import dev.waggle.manager.core.state.ClusterState;
import dev.waggle.model.object.Node;
import dev.waggle.model.object.RetainedSpec;
import dev.waggle.model.object.Service;
import dev.waggle.model.object.Task;
import dev.waggle.model.object.service.Release;
import dev.waggle.model.policy.AnonymousVolumes;
import dev.waggle.model.policy.Labels;
import dev.waggle.model.policy.LocalData;
import dev.waggle.model.policy.LocalVolumes;
import dev.waggle.model.policy.Policies;
import dev.waggle.model.spec.service.ServiceSpec;
import dev.waggle.model.spec.service.TaskSpec;
import dev.waggle.model.spec.volume.Mount;
import dev.waggle.model.spec.volume.MountType;
import dev.waggle.model.task.TaskState;
import dev.waggle.protocol.data.DataGuard;
import java.util.List;
import java.util.Optional;
import java.util.stream.Stream;

/** The volumes and host paths of one task. Pinned data ties its tasks to the node that has it. */
public record TaskData(ClusterState state, Task task) {
  /** Returns the service's current policies, which also apply to its older tasks. */
  public Policies policies() {
    return service()
        .map(Service::policies)
        .or(() -> state.specOf(task).flatMap(RetainedSpec::policies))
        .orElse(Policies.NONE);
  }

  /** Returns the task's service. Until an update that drops the pin is over, old tasks keep it. */
  public Optional<Service> service() {
    return task.serviceId().flatMap(state.services()::get).map(this::withOldPin);
  }

  private Service withOldPin(Service service) {
    return service
        .lastGood()
        .map(Release::policies)
        .filter(
            old -> old.pinned() && !service.policies().pinned() && service.hasUnfinishedUpdate())
        .filter(any -> task.bookkeeping().specVersion() != service.bookkeeping().specVersion())
        .map(old -> service.withPolicyState(policy -> policy.withPolicies(old)))
        .orElse(service);
  }

  /** Returns all mounted local data that outlives the task. */
  public List<LocalData> mounted() {
    return Stream.concat(declared().stream(), keptVolumes().stream()).toList();
  }

  public boolean mounts(LocalData data) {
    return mounted().stream().anyMatch(own -> own.key().equals(data.key()));
  }

  List<LocalData> declared() {
    return state
        .specOf(task)
        .map(spec -> LocalData.of(spec.serviceName(), spec.taskTemplate(), task.slot()))
        .orElse(List.of());
  }

  /** Returns the anonymous volumes that the slot keeps. Ignores reported names of other slots. */
  public List<LocalData> keptVolumes() {
    return task.anonymousVolumes().stream().filter(this::isOfSlot).map(LocalData::volume).toList();
  }

  private boolean isOfSlot(String volume) {
    return state
        .specOf(task)
        .filter(spec -> AnonymousVolumes.isOfSlot(volume, spec.serviceName(), task.slot()))
        .isPresent();
  }

  boolean pinsKeptVolumes() {
    return keepsAnonymous(policies(), false)
        && !policies().volumeRules().sharesAnonymous()
        && service().map(VolumePins::followsData).orElse(true);
  }

  /** Returns the data that the service's own labels pin to the node where the task starts. */
  public List<LocalData> claimed() {
    Policies policies = policies();

    return Stream.concat(
            policies.pinned()
                ? declared().stream().filter(policies.volumeRules()::covers)
                : Stream.empty(),
            pinsKeptVolumes() ? keptVolumes().stream() : Stream.<LocalData>empty())
        .toList();
  }

  /**
   * @param byDefault the result if the label is absent; a slot's pins must survive a rollback, or a
   *     client that drops the label
   */
  static boolean keepsAnonymous(Policies policies, boolean byDefault) {
    return !ignoresPins(policies) && policies.volumeRules().keepsAnonymous().orElse(byDefault);
  }

  public static boolean ignoresPins(Policies policies) {
    return policies.volumeRules().perNode() && !policies.pinned();
  }

  /** Whether the slot's next task must wait for this one to end, even with start-first. */
  public boolean isSoleWriter() {
    Policies policies = policies();
    if (policies.volumeRules().overlap() || ignoresPins(policies)) {
      return false;
    }
    // Until the task runs, its node may not have reported the image's volumes.
    return (keepsAnonymous(policies, false) && task.state().isBefore(TaskState.RUNNING))
        || (keepsAnonymous(policies, true) && !keptVolumes().isEmpty())
        || pinnedHere().anyMatch(LocalData::writable);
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
    if (node == null || ignoresPins(policies())) {
      return Optional.empty();
    }
    List<String> ofSlot = Labels.pins(node.spec()).stream().filter(this::isOfSlot).toList();
    boolean keeps = keepsAnonymous(policies(), !ofSlot.isEmpty());
    List<String> pinned =
        Stream.concat(pinnedHere().map(LocalData::key), ofSlot.stream().filter(any -> keeps))
            .distinct()
            .toList();
    List<String> expected = pinned.stream().filter(key -> NodePins.isWritten(node, key)).toList();
    return Optional.of(new DataGuard(pinned, expected, keeps))
        .filter(any -> keeps || !pinned.isEmpty());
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
    boolean single = service().map(Service::spec).filter(VolumePins::isSingle).isPresent();
    return !pins.tiedData(task).isEmpty()
        || !claimed().isEmpty()
        || (single && task.dataHint().lastNode().equals(task.nodeId()));
  }

  /** Whether local data, pinned or not, keeps the task on a node that shuts down. */
  boolean staysThroughShutdown() {
    TaskSpec spec = state.templateOf(task);
    // A node reports the image's volumes together with the container.
    boolean knowsVolumes =
        task.status().containerStatus().filter(own -> !own.containerId().isEmpty()).isPresent();
    return !ignoresPins(policies())
        && ((!knowsVolumes && isSoleWriter())
            || !mounted().isEmpty()
            || mountsOf(spec).anyMatch(TaskData::mayHoldData));
  }

  private static Stream<Mount> mountsOf(TaskSpec spec) {
    return spec.containerOrEmpty().mountsOrEmpty().stream();
  }

  /** Whether the mount may hold local data, including kinds that cannot be pinned. */
  private static boolean mayHoldData(Mount mount) {
    String source = mount.source().orElse("");
    return mount.kind().equals(Optional.of(MountType.BIND))
        ? !mount.readOnly().orElse(false) && !source.endsWith(".sock")
        : LocalVolumes.usesPlugin(mount) || (LocalVolumes.isLocal(mount) && source.contains("{{"));
  }

  /** Why a task with these mounts could lose its data in a move. */
  public static Optional<String> riskOfMove(List<Mount> mounts) {
    if (mounts.stream().anyMatch(LocalVolumes::isLocal)) {
      return Optional.of("it has a volume on its node's disk");
    } else if (mounts.stream().anyMatch(LocalVolumes::usesPlugin)) {
      return Optional.of("it has a plugin's volume, which may stay with its node");
    } else if (mounts.stream().anyMatch(Mount::isCluster)) {
      // The new task starts first: it would wait, or take another volume of the group.
      return Optional.of("it has a cluster volume");
    }
    return mounts.stream()
        .filter(mount -> mount.kind().equals(Optional.of(MountType.BIND)))
        .filter(mount -> !mount.readOnly().orElse(false))
        .findAny()
        .map(any -> "it has a writable bind mount");
  }
}

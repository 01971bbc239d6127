package dev.waggle.manager.core.commands.data.reset;

import dev.waggle.manager.core.commands.data.move.MovePlan;
import dev.waggle.manager.core.deciders.data.DataAdvice;
import dev.waggle.manager.core.rules.write.Cause;
import dev.waggle.manager.core.rules.write.SpecWrite;
import dev.waggle.manager.core.state.ClusterState;
import dev.waggle.manager.core.state.Draft;
import dev.waggle.manager.core.state.data.DataClaims;
import dev.waggle.manager.core.state.data.LostData;
import dev.waggle.manager.core.state.data.NodePins;
import dev.waggle.manager.core.state.data.VolumePins;
import dev.waggle.manager.core.state.decision.Command;
import dev.waggle.manager.core.state.decision.DecisionContext;
import dev.waggle.manager.core.state.decision.RejectedException;
import dev.waggle.manager.core.state.decision.Verdict;
import dev.waggle.manager.core.state.slot.NodeConditions;
import dev.waggle.model.api.VolumeReset;
import dev.waggle.model.id.ServiceId;
import dev.waggle.model.meta.Extra;
import dev.waggle.model.meta.FrozenText;
import dev.waggle.model.meta.Words;
import dev.waggle.model.object.Node;
import dev.waggle.model.object.Service;
import dev.waggle.model.object.Task;
import dev.waggle.model.policy.LocalData;
import dev.waggle.model.policy.Stopped;
import dev.waggle.model.spec.service.ServiceSpec;
import dev.waggle.model.spec.service.TaskSpec;
import dev.waggle.model.spec.volume.BindOptions;
import dev.waggle.model.spec.volume.BindOptionsBuilder;
import dev.waggle.model.spec.volume.Mount;
import dev.waggle.model.validation.SpecNormalizer;
import java.util.List;
import java.util.Optional;

/**
 * Gives up one pin, so that its data starts empty. The same transaction stops the applications that
 * would meet it: an empty database can open an installer to the public. Only a person starts them
 * again.
 */
public final class DataReset {
  final LocalData data;
  private final Node node;
  final DataDependents dependents;
  private final List<ServiceId> stopped;
  private final List<ServiceId> servers;
  private final boolean isDown;
  final boolean isOfMember;
  private final List<Task> tasks;
  private final List<String> oldCopies;

  DataReset(ClusterState state, String name) {
    data = KnownData.named(state, name);
    node = KnownData.holder(state, data);
    KnownData.requireAtRest(state, data);
    dependents = new DataDependents(state, data);
    stopped = dependents.applications().stream().map(Service::id).toList();
    servers = dependents.servers().stream().map(Service::id).toList();
    isDown = NodeConditions.isLost(state, node.id());
    isOfMember = DataClaims.isOfMember(state.servicesWithPolicies().values(), data);
    oldCopies =
        state.nodes().stream()
            .filter(one ->
                NodePins.note(one, data.key()).movedAway()
                    && !NodeConditions.isLost(state, one.id()))
            .map(Node::displayName)
            .toList();
    VolumePins pins = VolumePins.of(state);
    // After a restore, a task of the machine's former node would pin the data again.
    tasks =
        state.nodes().stream()
            .filter(one ->
                one.id().equals(node.id())
                    || NodeConditions.mustRejoin(one)
                    || NodeConditions.isLost(state, one.id()))
            .flatMap(one -> state.tasksOn(one.id()).stream())
            .filter(task -> VolumePins.boundTo(state, task).isPresent())
            .filter(task ->
                pins.pinnedData(task).stream().anyMatch(own -> own.key().equals(data.key())))
            .toList();
    if (!tasks.stream().allMatch(this::missesTheData)) {
      throw KnownData.refusal(
          "%s on %s is in use by %s. If that node is lost, wait until it is Down. To leave it with the data: \"%s\""
              .formatted(
                  data.kindAndName(),
                  node.displayName(),
                  Words.names(MovePlan.namesOf(state, tasks)),
                  NodePins.moveCommand(data)));
    }
  }

  /** Throws a {@link RejectedException} if the pin cannot be given up. */
  public static VolumeReset plan(ClusterState state, String name) {
    return new DataReset(state, name).describe();
  }

  /**
   * @param node the id from the plan. The pin may have moved since, or belong to restored data
   */
  public static Command<VolumeReset> command(String name, String node) {
    return (draft, context) ->
        Verdict.accepted(new DataReset(draft.state(), name).apply(draft, context, node));
  }

  private VolumeReset apply(Draft draft, DecisionContext context, String planned) {
    if (!node.key().equals(planned)) {
      throw KnownData.refusal(
          "%s is pinned to %s now, so nothing was reset"
              .formatted(data.kindAndName(), node.displayName()));
    }
    applyAll(List.of(this), draft, context);
    return describe();
  }

  /** Writes each service once, so that its previous spec is the one that ran. */
  static void applyAll(List<DataReset> resets, Draft draft, DecisionContext context) {
    for (Service service : draft.state().services().values()) {
      ServiceSpec spec = service.spec();
      for (DataReset reset : resets) {
        spec = reset.adapted(service, spec);
      }
      if (!spec.equals(service.spec())) {
        SpecWrite.of(Cause.ADJUST, draft, context, service, spec).store().orThrow();
      }
    }
    resets.forEach(reset -> reset.giveUp(draft, context));
  }

  private void giveUp(Draft draft, DecisionContext context) {
    LostData.giveUp(draft, context.wallClock(), data.key());
    if (!tasks.isEmpty()) {
      // No copy is left to set aside, and the waiting task may create the data where it is.
      NodePins.change(
          draft, context.wallClock(), node.id(), own -> NodePins.withUnwritten(own, data));
    }
  }

  private boolean missesTheData(Task task) {
    String error = task.status().err().orElse("");
    return DataAdvice.isBlockedByNode(task)
        && FrozenText.DATA_GONE.isIn(error)
        && FrozenText.names(error, data.kindAndName());
  }

  private ServiceSpec adapted(Service service, ServiceSpec spec) {
    if (stopped.contains(service.id())) {
      return creatingTheData(Stopped.stopForReset(spec, List.of(NodePins.argument(data))));
    }
    return servers.contains(service.id()) ? creatingTheData(spec) : spec;
  }

  private ServiceSpec creatingTheData(ServiceSpec wanted) {
    TaskSpec task = wanted.taskTemplateOrEmpty();
    List<Mount> mounts = task.containerOrEmpty().mountsOrEmpty();
    List<Mount> creating = mounts.stream().map(this::creatingTheData).toList();
    return creating.equals(mounts)
        ? wanted
        : SpecNormalizer.service(
            wanted.withTaskTemplate(
                task.withContainerSpec(task.containerOrEmpty().withMounts(creating))),
            wanted::nameOrEmpty);
  }

  /** No other node has the directory, and an engine refuses a missing one unless it is told. */
  private Mount creatingTheData(Mount mount) {
    if (!data.isBind() || !LocalData.normalized(mount.source().orElse("")).equals(data.source())) {
      return mount;
    }
    BindOptions options =
        mount.bindOptions().orElseGet(() -> BindOptionsBuilder.builder().extra(Extra.NONE).build());
    return mount.withBindOptions(Optional.of(options.withCreateMountpoint(Optional.of(true))));
  }

  VolumeReset describe() {
    return new VolumeReset(
        data.source(),
        node.displayName(),
        node.key(),
        isDown,
        isOfMember,
        affected(dependents.applications()),
        affected(dependents.servers()),
        affected(dependents.stoppedServers()),
        affected(dependents.jobs()),
        oldCopies);
  }

  static List<VolumeReset.Affected> affected(List<Service> services) {
    return services.stream().map(one -> new VolumeReset.Affected(one.name(), one.stack())).toList();
  }
}

package dev.waggle.manager.core.commands.stack;

import dev.waggle.manager.core.deciders.data.DataAdvice;
import dev.waggle.manager.core.deciders.data.Location;
import dev.waggle.manager.core.deciders.data.Locator;
import dev.waggle.manager.core.deciders.data.UnusedPins;
import dev.waggle.manager.core.deciders.stack.Stack;
import dev.waggle.manager.core.state.ClusterState;
import dev.waggle.manager.core.state.Draft;
import dev.waggle.manager.core.state.Rejection;
import dev.waggle.manager.core.state.decision.DecisionContext;
import dev.waggle.manager.core.state.decision.Features;
import dev.waggle.manager.core.state.decision.RejectedException;
import dev.waggle.manager.core.state.decision.Verdict;
import dev.waggle.manager.core.state.slot.DataClaims;
import dev.waggle.manager.core.state.slot.DataGroup;
import dev.waggle.manager.core.state.slot.DesiredState;
import dev.waggle.manager.core.state.slot.TaskData;
import dev.waggle.manager.core.state.slot.VolumePins;
import dev.waggle.model.id.NodeId;
import dev.waggle.model.meta.Feature;
import dev.waggle.model.object.Service;
import dev.waggle.model.object.service.DataHint;
import dev.waggle.model.policy.Label;
import dev.waggle.model.policy.LocalData;
import dev.waggle.model.policy.VolumeRules;
import dev.waggle.model.stack.StackPlan;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.function.Function;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/** The part of {@link StackWriter} that pins each volume or host path to the node that has it. */
record DataWriter(Draft draft, DecisionContext context, Stack before, DesiredStack wanted) {
  /** Unpins deleted data. Must run before services are written, as pins in use are kept. */
  void prepare() {
    if (wanted.memory().keepsData()) {
      Features.require(draft, context, Feature.LOCAL_DATA)
          .ifPresent(
              refusal -> {
                throw new RejectedException(refusal);
              });
    }
    new UnusedPins(draft.state())
        .release(draft, context.wallClock(), wanted.survey().query(), wanted.survey().inventory());
  }

  /** Pins the data. Returns why data stays unpinned, by its key. Throws if the user must act. */
  Map<String, String> pin(List<StackPlan.Change> changes) {
    ClusterState state = draft.state();
    VolumePins pins = VolumePins.of(state);
    Function<DataGroup, Location> locator =
        Locator.caching(state, pins, wanted.survey().inventory());
    Map<String, String> obstacles = new HashMap<>();
    Set<String> changed =
        changes.stream()
            .filter(change -> change.type().equals("service"))
            .map(StackPlan.Change::name)
            .collect(Collectors.toSet());
    for (Service service : new Stack(state, before.name()).services()) {
      refuseSecondWriter(pins, service);
      DataHint hint = DataHint.NONE.withLastNode(nodeWithOnlyCopy(service));
      List<DataGroup> groups =
          DataClaims.slots(service.spec())
              .map(slot -> groupOf(pins, service, slot))
              .filter(group -> !group.data().isEmpty())
              .toList();
      if (groups.stream()
          .flatMap(group -> pins.withoutNode(group.data()).stream())
          .allMatch(wanted.survey()::covers)) {
        for (DataGroup group : groups) {
          Location location = locator.apply(group);
          location
              .obstacle()
              .ifPresent(why -> group.data().forEach(data -> obstacles.put(data.key(), why)));
          if (changed.contains(service.name())) {
            store(pins, service, location);
          }
          hint = hint.withSearched(true).withObstacle(hint.obstacle().or(location::obstacle));
        }
      }
      draft.setDataHint(service.id(), hint);
    }
    return obstacles;
  }

  private void store(VolumePins pins, Service service, Location location) {
    // A task can wait for an unresponsive node, unless it has unpinned anonymous volumes: without a
    // pin, it does not know of them.
    if (location instanceof Location.Undecided undecided
        && (!undecided.isTransient() || !pins.withoutNode(keptVolumes(service, 1)).isEmpty())) {
      refuse(
          service,
          undecided.why()
              + ". If each node may have its own, give the volume, or the service for all its data, the label "
              + DataAdvice.PER_NODE);
    }
    location.store(draft, context.wallClock(), pins);
  }

  /** Refuses a renamed service or stack that would start a second server on the same files. */
  private void refuseSecondWriter(VolumePins pins, Service service) {
    if (!wanted.memory().keepsData()
        || before.service(service.name()).isPresent()
        || service.spec().replicas() == 0
        || !service.spec().isReplicated()
        || service.policies().volumeRules().overlap()) {
      return;
    }
    for (LocalData data : pins.tiedData(service, 1).stream().filter(LocalData::writable).toList()) {
      pins.holder(data).stream()
          .flatMap(node -> draft.state().tasksOn(node.id()).stream())
          .filter(DesiredState::isWanted)
          .flatMap(task -> new TaskData(draft.state(), task).service().stream())
          .map(Service::spec)
          .filter(
              other ->
                  !other.isJob()
                      && DataClaims.mounted(other, 1).contains(data)
                      && Specs.haveSameRepository(other, service.spec()))
          .filter(
              other -> wanted.services().stream().noneMatch(own -> own.name().equals(other.name())))
          .findFirst()
          .ifPresent(
              writer ->
                  refuse(
                      service,
                      "%s runs the same image on %s, and a second writer can corrupt it. Remove that service first, as --prune does within a stack, or allow both with the label %s=%s"
                          .formatted(
                              writer.nameOrEmpty(),
                              data.shown(),
                              Label.VOLUMES.key(),
                              VolumeRules.OVERLAP)));
    }
  }

  private void refuse(Service service, String why) {
    wanted.attempt("service", service.name(), () -> Verdict.refused(Rejection.badParameter(why)));
  }

  private DataGroup groupOf(VolumePins pins, Service service, long slot) {
    return pins.claims()
        .groupOf(
            Optional.of(service),
            Stream.concat(
                    pins.tiedData(service, slot).stream(), keptVolumes(service, slot).stream())
                .toList());
  }

  /** Returns the slot's kept anonymous volumes. A rejoin or restore may have lost their pins. */
  private List<LocalData> keptVolumes(Service service, long slot) {
    return service.dataPolicy().pinsAnonymous()
        ? wanted.survey().keptVolumes(service.name(), slot)
        : List.of();
  }

  /** Returns the only node with the data, where a new unpinned service is tried first. */
  private Optional<NodeId> nodeWithOnlyCopy(Service service) {
    List<NodeId> nodes =
        DataClaims.mounted(service.spec(), 1).stream()
            .filter(data -> data.writable() && service.spec().isSingle())
            .flatMap(data -> wanted.survey().of(draft.state(), data).filled().keySet().stream())
            .distinct()
            .toList();
    return nodes.size() == 1 ? Optional.of(nodes.get(0)) : Optional.empty();
  }
}

package dev.waggle.manager.core.commands.data.reset;

import static java.nio.charset.StandardCharsets.UTF_8;

import dev.waggle.manager.core.deciders.data.DataAdvice;
import dev.waggle.manager.core.state.ClusterState;
import dev.waggle.manager.core.state.data.BackupJobs;
import dev.waggle.manager.core.state.data.BackupJobs.Saver;
import dev.waggle.manager.core.state.data.DataClaims;
import dev.waggle.manager.core.state.data.DataGroup;
import dev.waggle.manager.core.state.data.NodePins;
import dev.waggle.manager.core.state.data.Recoveries;
import dev.waggle.manager.core.state.data.VolumePins;
import dev.waggle.manager.core.state.decision.RejectedException;
import dev.waggle.manager.core.state.slot.NodeConditions;
import dev.waggle.model.api.Recovery;
import dev.waggle.model.api.Recovery.Restore;
import dev.waggle.model.api.VolumeReset.Affected;
import dev.waggle.model.meta.Words;
import dev.waggle.model.object.Node;
import dev.waggle.model.object.Service;
import dev.waggle.model.policy.DataCommands;
import dev.waggle.model.policy.LocalData;
import dev.waggle.model.policy.Stopped;
import dev.waggle.model.spec.Availability;
import dev.waggle.model.spec.service.ServiceSpec;
import java.time.Instant;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.UUID;
import java.util.stream.Stream;

/** Says how each pin of a lost node comes back. It refuses what could not be finished. */
final class RecoveryPlan {
  private final ClusterState state;
  private final Node node;
  private final VolumePins pins;
  private final List<Service> services;
  private final List<DataReset> resets;

  RecoveryPlan(ClusterState state, Node node) {
    this.state = state;
    this.node = node;
    pins = VolumePins.of(state);
    services = state.services().stream().filter(one -> !one.isOneOff()).toList();
    resets = LostNodeReset.resetsOf(state, node);
  }

  Recovery describe() {
    requireSomethingToDo();
    List<Recovery.Data> data = new ArrayList<>();
    Map<String, Service> involved = new TreeMap<>();
    Set<String> stacks = new TreeSet<>();
    for (DataReset reset : resets) {
      List<Service> stopped = reset.dependents.applications();
      List<Service> users = usersOf(reset.data);
      users.forEach(one -> one.stack().ifPresent(stacks::add));
      if (reset.isOfMember) {
        requireQuorum(reset);
      } else {
        requireNode(reset.data, users);
        // A member may have other volumes, too. Its cluster serves without it.
        Stream.concat(
                stopped.stream(), reset.dependents.isEmpty() ? Stream.empty() : users.stream())
            .forEach(one -> involved.put(one.name(), one));
      }
      data.add(
          new Recovery.Data(
              NodePins.argument(reset.data),
              reset.isOfMember,
              stopped.stream().map(Service::name).toList(),
              false));
    }
    List<Restore> restores =
        BackupJobs.of(state).all().stream().flatMap(saver -> restore(saver).stream()).toList();
    involved.values().stream().filter(one -> !one.spec().isGlobal()).forEach(this::requireNode);
    List<String> kept =
        involved.values().stream().filter(this::isStoppedByPerson).map(Service::name).toList();
    List<Affected> awaited =
        DataReset.affected(
            involved.values().stream()
                .filter(one -> !one.spec().isJob() && !kept.contains(one.name()))
                .toList());
    Instant downSince = node.bookkeeping().downAt().orElse(node.updatedAt());
    String check =
        UUID.nameUUIDFromBytes(List.of(downSince, data, restores).toString().getBytes(UTF_8))
            .toString();
    return new Recovery(
        node.id(),
        node.displayName(),
        downSince,
        check,
        Optional.empty(),
        data,
        restores,
        awaited,
        kept,
        List.copyOf(stacks));
  }

  /**
   * A restore replaces all that its job saves, so none of that may be alive on another node. A
   * subpath is not the whole volume, and an engine does not mount one that the new volume lacks.
   */
  private Optional<Restore> restore(Saver saver) {
    Service target = saver.server().orElse(saver.service());
    List<LocalData> saved =
        resets.stream()
            .filter(reset -> !reset.isOfMember && saver.saves(reset.data))
            .map(reset -> reset.data)
            .filter(this::holdsItsWriters)
            .toList();
    boolean isAllLost =
        saver.job().isDatabase()
            ? !saved.isEmpty() && Stopped.replicas(target.spec()) <= 1
            : saver.subpath().isEmpty()
                && saved.stream()
                    .anyMatch(data -> saver.source().equals(Optional.of(data.source())));
    return isAllLost
        ? Optional.of(
            new Restore(
                new Affected(saver.service().name(), saver.service().stack()),
                saver.job().hosts(),
                saver.server().map(Service::name),
                saved.stream().map(NodePins::argument).toList(),
                Optional.empty(),
                Recovery.Step.QUEUED,
                Optional.empty(),
                Optional.empty()))
        : Optional.empty();
  }

  /** A writer that ignores the pin has a copy of its own, which a restore could meet. */
  private boolean holdsItsWriters(LocalData data) {
    List<Service> users = usersOf(data);
    return services.stream()
        .filter(one ->
            DataClaims.mounted(one.spec()).stream()
                .anyMatch(own -> own.writable() && own.key().equals(data.key())))
        .allMatch(users::contains);
  }

  private List<Service> usersOf(LocalData data) {
    return services.stream()
        .filter(one ->
            new DataAdvice(state, pins, one)
                .pinningData().stream().anyMatch(own -> own.key().equals(data.key())))
        .toList();
  }

  private boolean isStoppedByPerson(Service service) {
    ServiceSpec spec = service.spec();
    return Stopped.isByReset(spec)
        ? Recoveries.all(state).stream()
            .anyMatch(other -> !other.isDone() && other.keptStopped().contains(service.name()))
        : Stopped.is(spec) || spec.isScaledToZero();
  }

  /** A reset by hand has taken the pins. Success would say that their data is back. */
  private void requireSomethingToDo() {
    List<String> waiting =
        services.stream()
            .filter(one -> Stopped.isByReset(one.spec()))
            .map(Service::name)
            .sorted()
            .toList();
    if (resets.isEmpty() && !waiting.isEmpty()) {
      throw KnownData.refusal(
          "no data is pinned to %s, so this would restore nothing. A reset has stopped %s: run the backup jobs of that data with the command restore, and then start them. To only remove the node, use docker node rm"
              .formatted(node.displayName(), Words.names(waiting)));
    }
  }

  private void requireQuorum(DataReset reset) {
    if (!reset.dependents.isEmpty()) {
      throw KnownData.refusal(
          "%s belongs to a cluster, and too few of its other members run. Each has newer data than a backup: start them, and try again. If they are lost, too, give up each node with \"%s\", and restore by hand"
              .formatted(
                  reset.data.kindAndName(),
                  DataCommands.resetNode(NodePins.argument(state, node))));
    }
  }

  private void requireNode(LocalData data, List<Service> users) {
    List<Node> suitable = nodesFor(users);
    if (suitable.isEmpty()) {
      throw noNode(users);
    }
    if (!users.isEmpty()
        && suitable.stream().allMatch(one -> NodePins.note(one, data.key()).movedAway())) {
      throw KnownData.refusal(
          "each node that could take %s has an old copy of it. Save its files, delete it with \"%s\", and try again"
              .formatted(
                  data.kindAndName(),
                  DataCommands.remove(
                      NodePins.argument(data), NodePins.argument(state, suitable.getFirst()))));
    }
  }

  private void requireNode(Service service) {
    if (nodesFor(List.of(service)).isEmpty()) {
      throw noNode(List.of(service));
    }
  }

  private List<Node> nodesFor(List<Service> together) {
    return state.nodes().stream()
        .filter(one -> !NodeConditions.isLost(state, one.id()))
        .filter(one -> one.spec().availabilityOrDefault() == Availability.ACTIVE)
        .filter(
            DataGroup.allowedFor(together.stream().map(one -> Stopped.start(one.spec())).toList()))
        .toList();
  }

  private RejectedException noNode(List<Service> together) {
    return KnownData.refusal(
        "without %s, no active node meets the constraints of %s. Change them or the nodes' labels, and try again"
            .formatted(
                node.displayName(), Words.names(together.stream().map(Service::name).toList())));
  }
}

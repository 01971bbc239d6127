package dev.waggle.manager.core.commands.data.deploy;

import dev.waggle.manager.core.commands.data.DataScan;
import dev.waggle.manager.core.commands.stack.desired.DesiredStack;
import dev.waggle.manager.core.deciders.data.DataAdvice;
import dev.waggle.manager.core.deciders.data.Location;
import dev.waggle.manager.core.deciders.data.Locator;
import dev.waggle.manager.core.deciders.data.UnusedPins;
import dev.waggle.manager.core.deciders.stack.Stack;
import dev.waggle.manager.core.deciders.update.Successors;
import dev.waggle.manager.core.state.ClusterState;
import dev.waggle.manager.core.state.Draft;
import dev.waggle.manager.core.state.Rejection;
import dev.waggle.manager.core.state.data.DataClaims;
import dev.waggle.manager.core.state.data.DataGroup;
import dev.waggle.manager.core.state.data.DataOwners;
import dev.waggle.manager.core.state.data.DataWriters;
import dev.waggle.manager.core.state.data.VolumePins;
import dev.waggle.manager.core.state.decision.DecisionContext;
import dev.waggle.manager.core.state.decision.Verdict;
import dev.waggle.model.id.NodeId;
import dev.waggle.model.meta.Printable;
import dev.waggle.model.meta.Words;
import dev.waggle.model.object.Node;
import dev.waggle.model.object.Service;
import dev.waggle.model.object.service.DataHint;
import dev.waggle.model.policy.DatabaseServer;
import dev.waggle.model.policy.LocalData;
import dev.waggle.model.policy.WriterIdentity;
import dev.waggle.model.spec.service.ServiceSpec;
import dev.waggle.model.stack.Note;
import dev.waggle.model.stack.StackPlan;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.function.Function;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/** The part of a deploy that pins each volume or host path to the node that has it. */
public record DeployPinner(
    Draft draft, DecisionContext context, Stack before, DesiredStack wanted) {
  private static final int MAX_NOTES = 200;

  /** Unpins deleted data. Must run before services are written, as pins in use are kept. */
  public void prepare() {
    new UnusedPins(draft.state())
        .release(
            draft, context.wallClock(), wanted.dataScan().query(), wanted.dataScan().inventory());
  }

  /** Pins the data. Returns why data stays unpinned, by its key. Throws if the user must act. */
  public Map<String, String> pin(List<StackPlan.Change> changes) {
    ClusterState state = draft.state();
    VolumePins pins = VolumePins.of(state);
    Function<DataGroup, Location> locator =
        Locator.caching(state, pins, wanted.dataScan().inventory(), Successors::refusalOn);
    Map<String, String> obstacles = new HashMap<>();
    Set<String> changed =
        changes.stream()
            .filter(change -> change.type().equals("service"))
            .map(StackPlan.Change::name)
            .collect(Collectors.toSet());
    for (Service service : new Stack(state, before.name()).services()) {
      DataHint hint = DataHint.NONE.withLastNode(nodeWithOnlyCopy(service));
      List<DataGroup> groups =
          DataClaims.slots(service.spec())
              .map(slot -> groupOf(pins, service, slot))
              .filter(group -> !group.data().isEmpty())
              .toList();
      if (groups.stream()
          .flatMap(group -> pins.withoutNode(group.data()).stream())
          .allMatch(wanted.dataScan()::covers)) {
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
    DataOwners owners = new DataOwners(state, pins);
    Set<String> file =
        wanted.services().stream().map(ServiceSpec::nameOrEmpty).collect(Collectors.toSet());
    owners.addFile(before.name(), file);
    for (Service service : new Stack(state, before.name()).services()) {
      if (changed.contains(service.name()) && service.spec().replicas() > 0) {
        refuseDuplicate(pins, owners, file, service);
      }
      refuseSecondServer(service);
    }
    return obstacles;
  }

  /** Names the services outside the stack that share its data, if either side writes. */
  public List<Note> sharingNotes() {
    Map<String, LocalData> own = new HashMap<>();
    wanted.services().stream()
        .flatMap(spec -> DataClaims.mounted(spec).stream())
        .forEach(
            data -> own.merge(data.location(), data, (one, next) -> one.writable() ? one : next));
    Map<String, Set<String>> others = new TreeMap<>();
    for (Service other : own.isEmpty() ? List.<Service>of() : draft.state().services().values()) {
      if (!other.isOneOff() && !before.owns(other.spec().labelsOrEmpty())) {
        for (LocalData data : DataClaims.mounted(other.spec())) {
          LocalData same = own.get(data.location());
          if (same != null && (same.writable() || data.writable())) {
            others.computeIfAbsent(same.kindAndName(), _ -> new TreeSet<>()).add(other.name());
          }
        }
      }
    }
    return others.entrySet().stream()
        .limit(MAX_NOTES)
        .map(shared ->
            "%s is also mounted outside this stack, by %s"
                .formatted(shared.getKey(), Words.names(List.copyOf(shared.getValue()))))
        .map(text -> Note.info(Printable.line(text)))
        .toList();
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

  /** Only a deploy knows whether the nodes share a local volume or path. */
  private void refuseSecondServer(Service service) {
    DataScan scan = wanted.dataScan();
    boolean nodesShare =
        DatabaseServer.files(service.spec().taskTemplateOrEmpty())
            .flatMap(mount -> LocalData.of(service.name(), mount, 1))
            .filter(data -> scan.covers(data) && scan.of(draft.state(), data).shared())
            .isPresent();
    DataWriters.furtherServer(
            before.service(service.name()).map(Service::spec), service.spec(), nodesShare)
        .ifPresent(why -> refuse(service, why));
  }

  /** Refuses a service that would begin to write what its duplicate owns. */
  private void refuseDuplicate(
      VolumePins pins, DataOwners owners, Set<String> file, Service service) {
    ServiceSpec spec = service.spec();

    // Nothing is pinned on one engine, but all its nodes see the same files.
    boolean isEverywhere = wanted.dataScan().isOneEngine() && service.dataPolicy().followsPins();
    // A new service is refused beside any other program of its image, too.
    boolean isNew = before.service(service.name()).isEmpty();
    for (LocalData data :
        isEverywhere
            ? DataClaims.mounted(spec)
            : DataClaims.slots(spec)
                .flatMap(slot -> pins.pinnedData(service, slot).stream())
                .toList()) {
      Optional<NodeId> holder = pins.holder(data).map(Node::id);
      WriterIdentity own =
          WriterIdentity.of(service.name(), spec.labelsOrEmpty(), spec.taskTemplateOrEmpty(), data);
      for (DataOwners.Owner other :
          owners.rivals(service, data, node -> isEverywhere || holder.equals(Optional.of(node)))) {
        if (!file.contains(other.name())
            && owners.staysUp(other.service())
            && (owners.areDuplicates(service.name(), own, other)
                || (isNew && holder.isPresent() && own.hasImageOf(other.identity())))) {
          refuse(
              service,
              "%s runs the same %s on %s, and a second writer can corrupt it. %s"
                  .formatted(
                      other.name(),
                      own.hasImageOf(other.identity()) ? "image" : "service",
                      data.kindAndName(),
                      DataOwners.ADVICE));
        }
      }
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
                    pins.pinnedData(service, slot).stream(), keptVolumes(service, slot).stream())
                .toList());
  }

  /** Returns the slot's kept anonymous volumes. A rejoin or restore may have lost their pins. */
  private List<LocalData> keptVolumes(Service service, long slot) {
    return service.dataPolicy().pinsAnonymous()
        ? wanted.dataScan().keptVolumes(service.name(), slot)
        : List.of();
  }

  /** Returns the only node with the data, where a new unpinned service is tried first. */
  private Optional<NodeId> nodeWithOnlyCopy(Service service) {
    List<NodeId> nodes =
        DataClaims.mounted(service.spec(), 1).stream()
            .filter(data -> data.writable() && service.spec().isSingle())
            .flatMap(data -> wanted.dataScan().of(draft.state(), data).filled().keySet().stream())
            .distinct()
            .toList();
    return nodes.size() == 1 ? Optional.of(nodes.getFirst()) : Optional.empty();
  }
}

package dev.waggle.manager.core.reading.data;

import dev.waggle.manager.core.deciders.data.CopyAges;
import dev.waggle.manager.core.deciders.data.DataAdvice;
import dev.waggle.manager.core.deciders.data.DataCopies;
import dev.waggle.manager.core.deciders.data.Inventory;
import dev.waggle.manager.core.state.ClusterState;
import dev.waggle.manager.core.state.data.DataClaims;
import dev.waggle.manager.core.state.data.NodePins;
import dev.waggle.manager.core.state.data.VolumePins;
import dev.waggle.model.api.DataSize;
import dev.waggle.model.api.VolumeListing.Copy;
import dev.waggle.model.api.VolumeListing.FirstNames;
import dev.waggle.model.api.VolumeListing.Presence;
import dev.waggle.model.meta.FrozenText;
import dev.waggle.model.object.Node;
import dev.waggle.model.object.Service;
import dev.waggle.model.policy.DataCommands;
import dev.waggle.model.policy.LocalData;
import dev.waggle.protocol.data.DataReport;
import dev.waggle.protocol.data.DataReport.Content;
import java.util.ArrayList;
import java.util.Collection;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.stream.Stream;

/**
 * Builds the listing rows of one volume or path: each copy, the node that its tasks are pinned to,
 * and advice.
 */
final class VolumeRows {
  private record Advice(String text, Optional<String> command) {}

  private final ClusterState state;
  private final VolumePins pins;
  private final Inventory inventory;
  private final Map<String, Optional<String>> troubles = new HashMap<>();

  VolumeRows(ClusterState state, VolumePins pins, Inventory inventory) {
    this.state = state;
    this.pins = pins;
    this.inventory = inventory;
  }

  /**
   * @param services the services whose spec mounts the data
   */
  List<Copy> of(LocalData data, Collection<DataPlace> found, List<Service> services) {
    Optional<Node> holder = pins.holder(data);
    List<DataPlace> places = new ArrayList<>(found);
    holder
        .filter(node -> found.stream().noneMatch(place -> place.isOn(node)))
        .ifPresent(node -> places.add(pinWithoutCopy(data, node)));
    // A service without a container is listed where its next task may go.
    List<String> idle =
        services.stream()
            .map(Service::name)
            .filter(name -> found.stream().noneMatch(place -> place.services.contains(name)))
            .toList();
    boolean hasSeveralCopies =
        found.stream().filter(place -> place.presence == Presence.PRESENT).count() > 1
            && services.stream().anyMatch(service -> service.dataPolicy().followsPins());
    CopyAges ages = new CopyAges(inventory, data, holder);
    List<DataPlace> old =
        found.stream().filter(place -> ages.isOld(place.nodes.getFirst())).toList();
    List<Copy> rows = new ArrayList<>();
    for (DataPlace place : places) {
      Optional<Node> pin = holder.filter(place::isOn);
      Optional<Advice> advice;
      if (old.contains(place) && pin.isEmpty() && place.services.isEmpty()) {
        advice = Optional.of(oldCopyAdvice(ages, place.nodes.getFirst()));
      } else if (holder.isPresent() && pin.isEmpty()) {
        advice = strayCopyAdvice(place, holder.get(), services);
      } else {
        place.services.addAll(idle);
        advice =
            pin.map(_ -> pinAdvice(data, place, services))
                .orElseGet(() ->
                    hasSeveralCopies && place.presence == Presence.PRESENT
                        ? Optional.of(chooseCopyAdvice(data, place))
                        : Optional.empty())
                .or(() -> trouble(data, services));
      }
      rows.add(
          new Copy(
              data.source(),
              FirstNames.of(
                  pin.map(List::of).orElse(place.nodes).stream().map(Node::displayName).toList()),
              pin.isPresent(),
              place.presence,
              old.contains(place),
              found.size() - old.size(),
              FirstNames.of(place.services),
              FirstNames.of(place.containers),
              advice.map(Advice::text),
              advice.flatMap(Advice::command),
              size(data, place)));
    }
    return rows;
  }

  private Optional<DataSize> size(LocalData data, DataPlace place) {
    if (place.presence != Presence.PRESENT && place.presence != Presence.EMPTY) {
      return Optional.empty();
    }
    return place.nodes.stream()
        .flatMap(node -> Stream.ofNullable(inventory.reports().get(node.id())))
        .flatMap(report -> Stream.ofNullable(report.sizes().get(data.path().orElse(data.source()))))
        .findFirst();
  }

  private DataPlace pinWithoutCopy(LocalData data, Node node) {
    DataReport report = inventory.reports().get(node.id());
    boolean wasQueried = data.path().isPresent() || !LocalData.isKeyOfPath(data.key());
    boolean lacks =
        wasQueried
            && report != null
            && DataCopies.lookUp(report, data).content() == Content.MISSING;
    boolean written = NodePins.isWritten(node, data.key());
    DataPlace place =
        new DataPlace(!lacks ? Presence.UNKNOWN : written ? Presence.GONE : Presence.UNWRITTEN);
    place.nodes.add(node);
    return place;
  }

  private Optional<Advice> pinAdvice(LocalData data, DataPlace place, List<Service> services) {
    if (place.presence == Presence.GONE) {
      return Optional.of(
          new Advice(
              DataClaims.isOfMember(services, data)
                  ? "Its node has lost it. To let this member copy it from the others"
                  : "Its node has lost it. Scale its services to 0 and restore it there. To go on without this data",
              Optional.of(DataCommands.reset(data.source()))));
    }
    if (place.services.isEmpty()) {
      return Optional.empty();
    }
    return place.writers.stream()
        .findFirst()
        .map(name ->
            plain(
                "The container "
                    + name
                    + " can write to it, too. Stop it, unless the data allows two writers"));
  }

  private Advice oldCopyAdvice(CopyAges ages, Node node) {
    String name = ages.data().source();
    return ages.isSpare(node)
        ? new Advice(
            "This is an old copy. Once all works, remove it",
            Optional.of(DataCommands.removeOld(name, NodePins.argument(state, node))))
        : new Advice(
            "This is an old copy, but it may have data that no other has. If you do not need that, remove it",
            Optional.of(DataCommands.remove(name, NodePins.argument(state, node))));
  }

  private Advice chooseCopyAdvice(LocalData data, DataPlace place) {
    String command =
        NodePins.command(List.of(data))
            .replaceFirst("NODE$", NodePins.argument(state, place.nodes.getFirst()));
    return new Advice(
        "Several nodes have a copy. If this one counts, pin it", Optional.of(command));
  }

  /**
   * Warns if a service uses another copy than the pinned one. Not if the pinned node gave no
   * answer, because both nodes might share one storage.
   */
  private Optional<Advice> strayCopyAdvice(DataPlace place, Node holder, List<Service> services) {
    if (!inventory.reports().containsKey(holder.id())) {
      return Optional.empty();
    }
    return services.stream()
        .filter(service ->
            place.services.contains(service.name()) && !service.dataPolicy().ignoresPins())
        .findFirst()
        .map(service ->
            plain(
                "%s uses this copy, but the pinned one is on %s. Keep its tasks there with a constraint, or accept that with the label %s"
                    .formatted(service.name(), holder.displayName(), DataAdvice.PER_NODE)));
  }

  /** Returns the first problem of the services that concerns this data, not another volume. */
  private Optional<Advice> trouble(LocalData data, List<Service> services) {
    return services.stream()
        .flatMap(service ->
            troubles
                .computeIfAbsent(
                    service.name(),
                    name ->
                        new DataAdvice(state, pins, service)
                            .trouble()
                            .map(why -> name + ": " + why))
                .stream())
        .filter(why -> FrozenText.names(why, data.kindAndName()))
        .findFirst()
        .map(VolumeRows::plain);
  }

  private static Advice plain(String text) {
    return new Advice(text, Optional.empty());
  }
}

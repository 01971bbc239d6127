package dev.waggle.manager.core.deciders.schedule;

import dev.waggle.manager.core.state.ClusterState;
import dev.waggle.manager.core.state.data.DataClaims;
import dev.waggle.manager.core.state.data.DataGroup;
import dev.waggle.manager.core.state.data.VolumePins;
import dev.waggle.model.id.NodeId;
import dev.waggle.model.image.StoredImageName;
import dev.waggle.model.object.Service;
import dev.waggle.model.policy.LocalData;
import dev.waggle.model.validation.ImageReference;
import java.util.Collections;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/**
 * Ranks the nodes for a stack's new data. It prefers one node, since each further one is another
 * failure that stops the stack. Slots or services of one image on separate data may be the members
 * of a cluster, so they avoid each other.
 */
final class StackAffinity {
  private final VolumePins pins;

  /** For each image, the keys of the data that each of its slots pins. */
  private final Map<String, Set<Set<String>>> dataByImage = new HashMap<>();

  private final Set<String> together = new HashSet<>();
  private final Map<NodeId, Integer> allowed = new HashMap<>();

  StackAffinity(ClusterState state, VolumePins pins, List<Service> pinnedServices) {
    this.pins = pins;
    for (Service service : pinnedServices) {
      slotsOf(service)
          .forEach(dataByImage.computeIfAbsent(imageOf(service), _ -> new HashSet<>())::add);
    }
    List<Service> alone =
        pinnedServices.stream().filter(service -> peersOf(service).findAny().isEmpty()).toList();
    alone.stream().flatMap(StackAffinity::slotsOf).forEach(together::addAll);
    state.nodes().stream()
        .filter(DataGroup.allowedFor(alone.stream().map(Service::spec).toList()))
        .forEach(node -> allowed.put(node.id(), 1));
  }

  /** Returns how much the service prefers each node; negative if it avoids it. */
  Map<NodeId, Integer> of(Service service) {
    // A run is no member of a cluster, and the services that need its data are likely to be here.
    Set<String> peers =
        service.isOneOff()
            ? Set.of()
            : peersOf(service).flatMap(Set::stream).collect(Collectors.toSet());
    Map<NodeId, Integer> affinities = new HashMap<>(peers.isEmpty() ? allowed : Map.of());
    for (String key : peers.isEmpty() ? together : peers) {
      pins.holder(LocalData.volume(key))
          .ifPresent(node -> affinities.merge(node.id(), peers.isEmpty() ? 2 : -1, Integer::sum));
    }
    return affinities;
  }

  /** The data of the slots that run the same image, and share nothing with the first slot. */
  private Stream<Set<String>> peersOf(Service service) {
    Set<String> own = slotsOf(service).findFirst().orElse(Set.of());
    return dataByImage.getOrDefault(imageOf(service), Set.of()).stream()
        .filter(other -> Collections.disjoint(own, other));
  }

  private static Stream<Set<String>> slotsOf(Service service) {
    return DataClaims.slots(service.spec())
        .map(slot -> DataClaims.of(service.spec(), service.policies(), slot))
        .filter(data -> !data.isEmpty())
        .map(data -> data.stream().map(LocalData::key).collect(Collectors.toSet()));
  }

  /** A built image is named after its service, so only its content tells. */
  static String imageOf(Service service) {
    String image = service.spec().imageOrEmpty();
    return StoredImageName.parse(image)
        .map(StoredImageName::hash)
        .or(() -> ImageReference.repository(image))
        .orElse(image);
  }
}

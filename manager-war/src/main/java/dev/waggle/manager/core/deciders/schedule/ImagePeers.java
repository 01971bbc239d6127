package dev.waggle.manager.core.deciders.schedule;

import dev.waggle.manager.core.state.ClusterState;
import dev.waggle.manager.core.state.data.TaskData;
import dev.waggle.manager.core.state.data.VolumePins;
import dev.waggle.model.id.NodeId;
import dev.waggle.model.id.ServiceId;
import dev.waggle.model.object.Node;
import dev.waggle.model.object.Service;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.function.Function;
import java.util.stream.Collectors;

/**
 * Spreads a stack's services of one image whose only data may be in the image's {@code VOLUME}, as
 * {@link StackAffinity} does for mounted data. A manager learns of such volumes only from a task
 * that runs, and by then they are pinned. So it assumes them until a task has run without one.
 */
final class ImagePeers {
  private final ClusterState state;
  private final Function<Service, Optional<NodeId>> pinnedNode;
  private final Map<String, Map<String, List<Service>>> byStackAndImage = new HashMap<>();
  private final Map<ServiceId, NodeId> placed = new HashMap<>();

  ImagePeers(ClusterState state, Function<Service, Optional<NodeId>> pinnedNode) {
    this.state = state;
    this.pinnedNode = pinnedNode;
  }

  /** Records a placement of this round, which the state does not show yet. */
  void record(ServiceId service, NodeId node) {
    placed.put(service, node);
  }

  /** Returns the affinities, less one for each peer of the service that is on the node. */
  Map<NodeId, Integer> avoidedBy(ServiceId id, Map<NodeId, Integer> affinities) {
    Service service = state.services().get(id).orElse(null);
    if (service == null || service.stack().isEmpty() || !mayPinVolumes(service)) {
      return affinities;
    }
    Map<NodeId, Integer> lowered = new HashMap<>(affinities);
    byStackAndImage
        .computeIfAbsent(service.stack().get(), this::byImage)
        .getOrDefault(StackAffinity.imageOf(service), List.of())
        .stream()
        .filter(peer -> !peer.id().equals(id))
        .flatMap(peer -> nodeOf(peer).stream())
        .forEach(node -> lowered.merge(node, -1, Integer::sum));
    return lowered;
  }

  private Map<String, List<Service>> byImage(String stack) {
    return state.servicesOfStack(stack).stream()
        .filter(this::mayPinVolumes)
        .collect(Collectors.groupingBy(StackAffinity::imageOf));
  }

  private boolean mayPinVolumes(Service service) {
    return service.dataPolicy().pinsAnonymous()
        && state
            .streamTasksOf(service.id())
            .map(task -> new TaskData(state, task))
            .noneMatch(data -> data.hasRun() && data.keptVolumes().isEmpty());
  }

  private Optional<NodeId> nodeOf(Service peer) {
    return Optional.ofNullable(placed.get(peer.id()))
        .or(() -> pinnedNode.apply(peer))
        .or(() ->
            state
                .streamTasksOf(peer.id())
                .flatMap(task -> VolumePins.boundTo(state, task).stream())
                .map(Node::id)
                .findFirst());
  }
}

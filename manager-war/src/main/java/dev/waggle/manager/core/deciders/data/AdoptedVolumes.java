package dev.waggle.manager.core.deciders.data;

import dev.waggle.manager.core.state.ClusterState;
import dev.waggle.manager.core.state.data.DataClaims;
import dev.waggle.manager.core.state.data.NodePins;
import dev.waggle.manager.core.state.data.VolumePins;
import dev.waggle.model.object.Node;
import dev.waggle.model.policy.AnonymousVolumes;
import dev.waggle.model.policy.LocalData;
import dev.waggle.protocol.data.DataQuery;
import java.util.List;
import java.util.Optional;
import java.util.stream.Stream;

/**
 * The anonymous volumes that services have taken over from Compose or Docker. An engine prunes them
 * once they have no container, so their nodes are told again and again which ones a service still
 * mounts.
 */
public final class AdoptedVolumes {
  private AdoptedVolumes() {}

  /** A pin outlives its service, so its node also learns that the volume is free. */
  public static Optional<DataSearch> search(ClusterState state) {
    List<Node> nodes =
        DataSearch.nodesOf(state).stream()
            .filter(node -> NodePins.knownKeys(node).anyMatch(AnonymousVolumes::isEngineName))
            .toList();
    if (nodes.isEmpty()) {
      return Optional.empty();
    }
    VolumePins pins = VolumePins.of(state);
    List<String> adopted =
        Stream.concat(
                state.services().stream()
                    .flatMap(service -> DataClaims.mounted(service.spec()).stream()),
                // The engine deletes such a volume with the container that it was made for.
                state.tasks().stream()
                    .flatMap(task -> task.anonymousVolumes().stream())
                    .map(LocalData::volume))
            .filter(
                data -> AnonymousVolumes.isEngineName(data.key()) && pins.holder(data).isPresent())
            .map(LocalData::key)
            .distinct()
            .toList();
    return Optional.of(new DataSearch(nodes, DataQuery.ofAdopted(adopted), List.of()));
  }
}

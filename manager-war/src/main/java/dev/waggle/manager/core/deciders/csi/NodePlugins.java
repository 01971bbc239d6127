package dev.waggle.manager.core.deciders.csi;

import dev.waggle.dispatch.volume.VolumeOrder;
import dev.waggle.model.object.Node;
import dev.waggle.model.object.Volume;
import dev.waggle.model.object.node.CsiInfo;
import dev.waggle.model.object.node.PluginDescription;
import dev.waggle.model.object.volume.VolumeDetails;
import dev.waggle.model.spec.Role;
import dev.waggle.model.spec.volume.Topology;
import java.util.List;
import java.util.Map;
import java.util.Optional;

/** What a node has reported of a volume's plugin. */
final class NodePlugins {
  private NodePlugins() {}

  /** Not one without a node id: to the plugin an empty id means all nodes. */
  static Optional<CsiInfo> of(Node node, Volume volume) {
    return node.description().csiInfo().orElse(List.of()).stream()
        .filter(
            one ->
                one.pluginName().equals(Optional.of(volume.plugin()))
                    && !one.nodeId().orElse("").isEmpty())
        .findFirst();
  }

  /** The plugin's id of the node, if the volume can be attached there. */
  static Optional<String> storageNode(Node node, Volume volume) {
    return of(node, volume).filter(plugin -> reaches(plugin, volume)).flatMap(CsiInfo::nodeId);
  }

  static boolean reaches(CsiInfo plugin, Volume volume) {
    Map<String, String> here =
        plugin.accessibleTopology().flatMap(Topology::segments).orElse(Map.of());
    List<Topology> places =
        volume.info().flatMap(VolumeDetails::accessibleTopology).orElse(List.of());
    return here.isEmpty()
        || places.isEmpty()
        || places.stream()
            .anyMatch(
                place -> here.entrySet().containsAll(place.segments().orElse(Map.of()).entrySet()));
  }

  /** Never a worker: a controller gets the secrets of all volumes, and its answers are believed. */
  static boolean mayControl(Node node, Volume volume) {
    return node.role() == Role.MANAGER
        && node.description()
            .engine()
            .plugins()
            .orElse(List.of())
            .contains(new PluginDescription(VolumeOrder.CONTROLLER, volume.plugin()));
  }
}

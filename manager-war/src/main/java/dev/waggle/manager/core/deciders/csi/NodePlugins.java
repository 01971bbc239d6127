package dev.waggle.manager.core.deciders.csi;

import dev.waggle.model.object.Node;
import dev.waggle.model.object.Volume;
import dev.waggle.model.object.node.CsiInfo;
import dev.waggle.model.object.node.PluginDescription;
import dev.waggle.model.object.volume.VolumeDetails;
import dev.waggle.model.spec.Role;
import dev.waggle.model.spec.volume.Topology;
import dev.waggle.protocol.volume.VolumeOrder;
import java.util.List;
import java.util.Map;
import java.util.Optional;

/** Looks up a volume's CSI plugin in a node's description. */
final class NodePlugins {
  private NodePlugins() {}

  /** Finds the plugin. Skips entries without a node id: in CSI an empty id means all nodes. */
  static Optional<CsiInfo> of(Node node, Volume volume) {
    return node.description().csiInfo().orElse(List.of()).stream()
        .filter(one ->
            one.pluginName().equals(Optional.of(volume.plugin()))
                && !one.nodeId().orElse("").isEmpty())
        .findFirst();
  }

  /** The plugin's id of the node, if the volume can be attached there. */
  static Optional<String> csiNodeId(Node node, Volume volume) {
    return of(node, volume).filter(plugin -> reaches(plugin, volume)).flatMap(CsiInfo::nodeId);
  }

  static boolean reaches(CsiInfo plugin, Volume volume) {
    Map<String, String> nodeSegments =
        plugin.accessibleTopology().flatMap(Topology::segments).orElse(Map.of());
    List<Topology> topologies =
        volume.info().flatMap(VolumeDetails::accessibleTopology).orElse(List.of());
    return nodeSegments.isEmpty()
        || topologies.isEmpty()
        || topologies.stream()
            .anyMatch(topology ->
                nodeSegments
                    .entrySet()
                    .containsAll(topology.segments().orElse(Map.of()).entrySet()));
  }

  /** Whether the node may run the CSI controller. Only managers may, as it gets the secrets. */
  static boolean mayControl(Node node, Volume volume) {
    return node.role() == Role.MANAGER
        && node.description()
            .engine()
            .plugins()
            .orElse(List.of())
            .contains(new PluginDescription(VolumeOrder.CONTROLLER, volume.plugin()));
  }
}

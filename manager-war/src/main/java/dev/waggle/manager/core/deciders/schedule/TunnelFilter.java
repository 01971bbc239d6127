package dev.waggle.manager.core.deciders.schedule;

import dev.waggle.manager.core.state.Overlay;
import dev.waggle.model.object.node.NodeNetwork;
import java.util.stream.Collectors;

/** An encrypted network needs WireGuard on the node, except in single-machine local mode. */
final class TunnelFilter implements PlacementFilter {
  @Override
  public boolean accepts(NodeView view, Requirements requirements) {
    return requirements.overlays().isEmpty()
        || requirements.overlays().stream().noneMatch(Overlay::isEncrypted)
        || view.reported().filter(NodeNetwork.Reported::canEncrypt).isPresent();
  }

  @Override
  public String name() {
    return "encryption";
  }

  @Override
  public String detail(NodeView view, Requirements requirements) {
    return requirements.overlays().stream()
        .filter(Overlay::isEncrypted)
        .map(overlay ->
            "network "
                + overlay.network().name()
                + " is encrypted, and this node has no WireGuard: install wireguard-tools, and see \"waggle doctor\" there")
        .collect(Collectors.joining(", "));
  }

  @Override
  public String explain(long nodes) {
    return PlacementFilter.plural(
        nodes,
        "no WireGuard for an encrypted network on 1 node",
        "no WireGuard for an encrypted network on %d nodes");
  }
}

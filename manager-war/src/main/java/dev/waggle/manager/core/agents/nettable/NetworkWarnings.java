package dev.waggle.manager.core.agents.nettable;

import dev.waggle.manager.core.rules.network.IngressExtensions;
import dev.waggle.manager.core.state.Overlay;
import dev.waggle.manager.core.state.Table;
import dev.waggle.model.id.NetworkId;
import dev.waggle.model.meta.FrozenText;
import dev.waggle.model.object.node.NodeNetwork;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;

/**
 * Computes the network warnings in a node's status. The inputs also serve as a cache key.
 *
 * @param hasTasks whether any task of the swarm is on an overlay network
 */
public record NetworkWarnings(
    CheckedReport report,
    Optional<NodeNetwork> stored,
    Table<NetworkId, Overlay> overlaysOnAllNodes,
    boolean hasTasks) {

  List<String> texts() {
    List<String> remarks = new ArrayList<>(report.problems());

    // Warn of missing prerequisites only if overlay networks are in use.
    if (hasTasks
        || overlaysOnAllNodes.stream()
            .anyMatch(overlay -> overlay.network().spec().isAttachable())) {
      report.storable().whyNotReady().ifPresent(remarks::add);
      stored
          .filter(network -> network.reported().overlayReady())
          .ifPresent(network ->
              overlaysOnAllNodes.forEach(
                  overlay -> addressShortage(network, overlay).ifPresent(remarks::add)));
    }
    if (report.storable().local()) {
      remarks.add(FrozenText.LOCAL_MODE.text());
    }
    return remarks;
  }

  private Optional<String> addressShortage(NodeNetwork network, Overlay overlay) {
    if (overlay.network().spec().isIngress()) {
      boolean hasAddress =
          overlaysOnAllNodes.stream()
              .anyMatch(
                  one -> one.network().spec().isIngress() && network.shareOf(one.id()).isPresent());
      return hasAddress || Overlay.isExtension(overlay.network())
          ? Optional.empty()
          : Optional.of(
              "network "
                  + overlay.network().name()
                  + ": no address is left for this node, so it serves no published port: "
                  + IngressExtensions.ADVICE);
    }

    boolean usesLeases =
        overlay.network().spec().isAttachable() && network.reported().leases().isPresent();
    return usesLeases || network.shares().containsKey(overlay.id().value())
        ? Optional.empty()
        : Optional.of(
            "network "
                + overlay.network().name()
                + ": no address range is left for this node: create it with a larger --subnet");
  }
}

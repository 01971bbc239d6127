package dev.waggle.manager.core.agents.nettable;

import dev.waggle.manager.core.deciders.network.IngressExtensions;
import dev.waggle.manager.core.state.Overlay;
import dev.waggle.manager.core.state.Table;
import dev.waggle.model.id.NetworkId;
import dev.waggle.model.object.node.NodeNetwork;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;

/**
 * Computes the network warnings in a node's status. The inputs also serve as a cache key.
 *
 * @param hasTasks whether any task of the swarm is on an overlay network
 */
public record NetworkRemarks(
    CheckedReport report,
    Optional<NodeNetwork> stored,
    Table<NetworkId, Overlay> everywhere,
    boolean hasTasks) {
  public static final String LOCAL_MODE =
      "networks are in local mode: they reach this machine only";

  List<String> texts() {
    List<String> remarks = new ArrayList<>(report.troubles());

    // Warn of missing prerequisites only if overlay networks are in use.
    if (hasTasks
        || everywhere.stream().anyMatch(overlay -> overlay.network().spec().isAttachable())) {
      report.kept().lack().ifPresent(remarks::add);
      stored
          .filter(part -> part.reported().carries())
          .ifPresent(
              part -> everywhere.forEach(overlay -> fault(part, overlay).ifPresent(remarks::add)));
    }
    if (report.kept().local()) {
      remarks.add(LOCAL_MODE);
    }
    return remarks;
  }

  private Optional<String> fault(NodeNetwork part, Overlay overlay) {
    if (overlay.network().spec().isIngress()) {
      boolean hasAddress =
          everywhere.stream()
              .anyMatch(
                  one -> one.network().spec().isIngress() && part.shareOf(one.id()).isPresent());
      return hasAddress || Overlay.isExtension(overlay.network())
          ? Optional.empty()
          : Optional.of(
              "network "
                  + overlay.network().name()
                  + ": no address is left for this node, so it serves no published port: "
                  + IngressExtensions.ADVICE);
    }

    boolean leases =
        overlay.network().spec().isAttachable() && part.reported().leases().isPresent();
    return leases || part.shares().containsKey(overlay.id().value())
        ? Optional.empty()
        : Optional.of(
            "network "
                + overlay.network().name()
                + ": no address range is left for this node: create it with a larger --subnet");
  }
}

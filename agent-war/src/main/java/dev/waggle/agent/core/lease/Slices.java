package dev.waggle.agent.core.lease;

import dev.waggle.agent.core.network.Machine;
import dev.waggle.agent.core.network.Site;
import dev.waggle.model.id.NodeId;
import dev.waggle.model.net.Subnet;
import dev.waggle.protocol.network.NetworkRow;
import java.util.List;
import java.util.Optional;

/** The slices of a network that belong to the nodes of this machine. */
public final class Slices {
  private Slices() {}

  /** All of them, recalled or not. */
  public static List<Subnet> here(Site site, NetworkRow row) {
    return Machine.nodes(site).stream().flatMap(node -> of(node, row).stream()).toList();
  }

  /** The one that a new network of the engine may get. */
  public static Optional<Subnet> toBegin(Site site, NetworkRow row) {
    return Machine.nodes(site).stream()
        .filter(node -> !row.isRecalledFrom(node))
        .flatMap(node -> of(node, row).stream())
        .findFirst();
  }

  static Optional<Subnet> of(NodeId node, NetworkRow row) {
    return Optional.ofNullable(row.slices().get(node.value())).map(Subnet::of);
  }
}

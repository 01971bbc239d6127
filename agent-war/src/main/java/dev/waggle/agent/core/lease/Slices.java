package dev.waggle.agent.core.lease;

import dev.waggle.agent.core.network.DesiredNetworks;
import dev.waggle.agent.core.network.Machine;
import dev.waggle.model.id.NodeId;
import dev.waggle.model.net.Subnet;
import dev.waggle.protocol.network.NetworkRow;
import java.util.List;
import java.util.Optional;

/** A slice is the part of a subnet reserved for one node. Finds those of this machine's nodes. */
public final class Slices {
  private Slices() {}

  /** Returns all slices of this machine, including those that the leader has recalled. */
  public static List<Subnet> ofMachine(DesiredNetworks desired, NetworkRow row) {
    return Machine.nodes(desired).stream().flatMap(node -> of(node, row).stream()).toList();
  }

  /** Returns a slice that is not recalled, as the IP range for a new engine network. */
  public static Optional<Subnet> forNewNetwork(DesiredNetworks desired, NetworkRow row) {
    return Machine.nodes(desired).stream()
        .filter(node -> !row.isRecalledFrom(node))
        .flatMap(node -> of(node, row).stream())
        .findFirst();
  }

  static Optional<Subnet> of(NodeId node, NetworkRow row) {
    return Optional.ofNullable(row.slices().get(node.value())).map(Subnet::of);
  }
}

package dev.waggle.agent.core.network;

import dev.waggle.model.id.ClusterId;
import dev.waggle.model.id.NetworkId;
import dev.waggle.model.id.NodeId;
import dev.waggle.protocol.network.MemberRow;
import dev.waggle.protocol.network.NetworkRow;
import dev.waggle.protocol.network.NetworkTable;
import java.util.List;

/**
 * The desired network state of one node.
 *
 * @param table the leader's table, reduced to the networks in use. Members that this node knows to
 *     be gone are not marked as serving.
 * @param idle attachable networks that get no bridge, and keep one only for a stopped container
 */
public record DesiredNetworks(
    ClusterId swarm, NodeId self, NetworkTable table, List<NetworkId> idle) {
  public DesiredNetworks {
    idle = List.copyOf(idle);
  }

  public DesiredNetworks(ClusterId swarm, NodeId self, NetworkTable table) {
    this(swarm, self, table, List.of());
  }

  public DesiredNetworks with(NetworkTable other) {
    return new DesiredNetworks(swarm, self, other, idle);
  }

  /** The networks that must have a bridge. */
  public List<NetworkRow> activeNetworks() {
    return table.networks().stream().filter(row -> !idle.contains(row.id())).toList();
  }

  /** Returns this node's standalone containers, as far as the table knows them. */
  public List<MemberRow> standaloneContainers() {
    return table.members().stream()
        .filter(member -> member.service().isEmpty() && member.node().equals(self))
        .filter(member -> !member.isLease())
        .toList();
  }
}

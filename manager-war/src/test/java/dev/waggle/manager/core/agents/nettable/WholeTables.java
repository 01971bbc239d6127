package dev.waggle.manager.core.agents.nettable;

import dev.waggle.manager.core.state.ClusterState;
import dev.waggle.model.id.NodeId;
import dev.waggle.protocol.network.MemberRow;
import dev.waggle.protocol.network.NetworkTable;
import java.util.Set;

/** Tables made from a state alone, to compare with what a node has gathered change by change. */
public final class WholeTables {
  private WholeTables() {}

  /** Builds the node's table, assuming that all machines are reachable. */
  public static NetworkTable of(ClusterState state, NodeId node) {
    SwarmTable table = new SwarmTable(state);
    table.build(state, Set.of(), Integer.MAX_VALUE);
    return table.fullTable(table.networksOf(node), Set.of());
  }

  /** Replaces DRAINED, which is not part of the state, with LEAVING. */
  public static NetworkTable undrained(NetworkTable told) {
    return told.withMembers(
        told.members().stream()
            .map(row ->
                row.trafficState() == MemberRow.TrafficState.DRAINED
                    ? row.withTrafficState(MemberRow.TrafficState.LEAVING)
                    : row)
            .toList());
  }
}

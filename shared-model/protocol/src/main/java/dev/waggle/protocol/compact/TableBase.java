package dev.waggle.protocol.compact;

import dev.waggle.model.id.NodeId;
import dev.waggle.protocol.network.MemberRow;
import java.util.List;
import java.util.Map;

/**
 * The part of the receiver's table that a {@link CompactTable} can refer to.
 *
 * @param nodes the nodes of the table after the message, sorted by id
 * @param members the rows that the message replaces, by id; their {@code trafficState} is ignored
 */
public record TableBase(List<NodeId> nodes, Map<String, MemberRow> members) {
  public static final TableBase NONE = new TableBase(List.of(), Map.of());

  public TableBase {
    nodes = List.copyOf(nodes);
    members = Map.copyOf(members);
  }
}

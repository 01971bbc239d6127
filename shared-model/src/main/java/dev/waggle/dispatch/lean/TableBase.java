package dev.waggle.dispatch.lean;

import dev.waggle.dispatch.network.MemberRow;
import dev.waggle.model.id.NodeId;
import java.util.List;
import java.util.Map;

/**
 * What the receiver of a table's message knows, so that the lean form can refer to it.
 *
 * @param nodes those in its table after the message, in the order of their ids
 * @param members by their ids, the rows that the message replaces; their duties do not matter
 */
public record TableBase(List<NodeId> nodes, Map<String, MemberRow> members) {
  public static final TableBase NONE = new TableBase(List.of(), Map.of());

  public TableBase {
    nodes = List.copyOf(nodes);
    members = Map.copyOf(members);
  }
}

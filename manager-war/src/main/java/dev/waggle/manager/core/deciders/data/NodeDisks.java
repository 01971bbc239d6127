package dev.waggle.manager.core.deciders.data;

import dev.waggle.model.object.Node;
import dev.waggle.protocol.data.DataQuery;
import java.util.Collection;

/** Queries nodes for their local data. A call blocks for a few seconds at most. */
public interface NodeDisks {
  /**
   * Queries the nodes in parallel. Down nodes are listed as silent without waiting. A report has
   * only those former nodes whose proofs hold.
   */
  Inventory ask(Collection<Node> nodes, DataQuery query);

  /**
   * The same, but may block for most of a minute: for an answer that a release cannot go without.
   */
  default Inventory askPatiently(Collection<Node> nodes, DataQuery query) {
    return ask(nodes, query);
  }
}

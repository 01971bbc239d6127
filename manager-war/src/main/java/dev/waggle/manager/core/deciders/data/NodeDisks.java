package dev.waggle.manager.core.deciders.data;

import dev.waggle.dispatch.data.DataQuery;
import dev.waggle.model.object.Node;
import java.util.Collection;

/** Port: asks nodes what data they have. A call blocks, for a few seconds at most. */
public interface NodeDisks {
  /** Asks the nodes together. One that is Down or runs an older version is silent at once. */
  Inventory ask(Collection<Node> nodes, DataQuery query);
}

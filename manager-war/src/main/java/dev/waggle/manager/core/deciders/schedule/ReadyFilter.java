package dev.waggle.manager.core.deciders.schedule;

import dev.waggle.model.object.Node;
import dev.waggle.model.object.node.NodeState;
import dev.waggle.model.spec.Availability;

/** The node is Ready and active, and has a session with this leader. */
final class ReadyFilter implements PlacementFilter {
  @Override
  public boolean accepts(NodeView view, Requirements requirements) {
    return takesTasks(view.node(), view.hasSession());
  }

  static boolean takesTasks(Node node, boolean hasSession) {
    return node.status().state() == NodeState.READY
        && node.spec().availabilityOrDefault() == Availability.ACTIVE
        && hasSession;
  }

  @Override
  public String name() {
    return "ready";
  }

  @Override
  public String detail(NodeView view, Requirements requirements) {
    Node node = view.node();
    return "status "
        + node.status().state().apiName()
        + ", availability "
        + node.spec().availabilityOrDefault().apiName()
        + (view.hasSession()
            ? ""
            : ", but the node has no session with the leader, or its Docker Engine is unavailable");
  }

  @Override
  public String explain(long nodes) {
    return PlacementFilter.plural(
        nodes, "1 node not available for new tasks", "%d nodes not available for new tasks");
  }
}

package dev.waggle.manager.core.state.lookup;

import dev.waggle.manager.core.state.ClusterState;
import dev.waggle.model.id.NetworkId;
import dev.waggle.model.object.Node;
import dev.waggle.model.object.node.NodeNetwork;
import dev.waggle.model.object.node.NodeState;
import java.util.List;

/** The standalone containers on swarm networks, as last reported by their nodes. */
public final class StandaloneAttachments {
  private StandaloneAttachments() {}

  /** Returns the ids of the standalone containers on the network. */
  public static List<String> on(ClusterState state, NetworkId network) {
    return state.nodes().stream()
        .flatMap(node -> of(node).stream())
        .filter(container ->
            container.addresses().stream().anyMatch(at -> at.network().equals(network)))
        .map(NodeNetwork.StandaloneContainer::id)
        .distinct()
        .toList();
  }

  /** Returns the node's containers; none if it is Down, as it could not report their removal. */
  public static List<NodeNetwork.StandaloneContainer> of(Node node) {
    return node.status().state() != NodeState.DOWN
        ? node.bookkeeping()
            .network()
            .map(nodeNet -> nodeNet.reported().standaloneContainers())
            .orElse(List.of())
        : List.of();
  }
}

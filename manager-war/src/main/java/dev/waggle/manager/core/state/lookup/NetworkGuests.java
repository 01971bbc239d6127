package dev.waggle.manager.core.state.lookup;

import dev.waggle.manager.core.state.ClusterState;
import dev.waggle.model.id.NetworkId;
import dev.waggle.model.object.Node;
import dev.waggle.model.object.node.NodeNetwork;
import dev.waggle.model.object.node.NodeState;
import java.util.List;

/** Containers that users have attached to networks, as their nodes have last reported. */
public final class NetworkGuests {
  private NetworkGuests() {}

  /**
   * The ids of those on the network. A node that is Down has none: it could never take them back.
   */
  public static List<String> on(ClusterState state, NetworkId network) {
    return state.nodes().stream()
        .flatMap(node -> of(node).stream())
        .filter(guest -> guest.addresses().stream().anyMatch(at -> at.network().equals(network)))
        .map(NodeNetwork.Guest::id)
        .distinct()
        .toList();
  }

  /** Those of the node, by the same rule. */
  public static List<NodeNetwork.Guest> of(Node node) {
    return node.bookkeeping()
        .network()
        .filter(part -> node.status().state() != NodeState.DOWN)
        .map(part -> part.reported().guests())
        .orElse(List.of());
  }
}

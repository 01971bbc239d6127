package dev.waggle.agent.core.network;

import dev.waggle.protocol.network.NetworkRow;
import dev.waggle.protocol.network.NodeRow;
import java.util.Map;

/**
 * What a node has found out by itself about the ways to other machines, by their addresses. Of a
 * machine that is not named, the leader's word counts.
 *
 * @param overlay whether networks without encryption reach it
 * @param tunnel whether encrypted networks do
 */
public record Reach(Map<String, Boolean> overlay, Map<String, Boolean> tunnel) {
  public static final Reach UNKNOWN = new Reach(Map.of(), Map.of());

  public Reach {
    overlay = Map.copyOf(overlay);
    tunnel = Map.copyOf(tunnel);
  }

  boolean leadsEverywhereTo(NodeRow node) {
    return overlay.getOrDefault(node.address(), node.reachable())
        && tunnel.getOrDefault(node.address(), node.reachable());
  }

  boolean leadsTo(NodeRow node, NetworkRow network) {
    return (network.encrypted() ? tunnel : overlay).getOrDefault(node.address(), node.reachable());
  }
}

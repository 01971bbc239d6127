package dev.waggle.agent.core.mesh;

import dev.waggle.agent.core.network.NetworkFailure;
import dev.waggle.agent.core.network.Site;
import dev.waggle.dispatch.network.NodeRow;
import dev.waggle.model.id.NodeId;
import dev.waggle.model.net.Ipv4;
import dev.waggle.model.net.Subnet;
import java.util.Comparator;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.TreeMap;

/** The machines of a swarm, seen from one of them. Nodes with the same address share a machine. */
public final class Machines {
  /** Addresses inside the tunnel: a range that no network routes. */
  static final Subnet TUNNEL = Subnet.of("198.19.0.0/16");

  /** A machine that joined again leaves its former node behind. */
  private static final Comparator<NodeRow> NEWER =
      Comparator.comparing(NodeRow::reachable).thenComparingInt(NodeRow::number);

  private final Map<NodeId, NodeRow> ofNode = new HashMap<>();
  private final NodeRow here;
  private final List<NodeRow> others;

  /**
   * @throws NetworkFailure if the table does not name this node
   */
  public Machines(Site site) {
    Map<String, NodeRow> byAddress = new TreeMap<>();
    site.table()
        .nodes()
        .forEach(
            node ->
                byAddress.merge(
                    node.address(), node, java.util.function.BinaryOperator.maxBy(NEWER)));
    site.table()
        .nodes()
        .forEach(node -> ofNode.put(node.id(), byAddress.getOrDefault(node.address(), node)));
    here =
        of(site.self())
            .orElseThrow(
                () -> new NetworkFailure("the managers have not given this node its number yet"));
    byAddress.remove(here.address());
    others = List.copyOf(byAddress.values());
  }

  /** The node that stands for this machine. */
  public NodeRow here() {
    return here;
  }

  /** One node for each other machine. */
  public List<NodeRow> others() {
    return others;
  }

  /** The node that stands for the machine of this one. */
  public Optional<NodeRow> of(NodeId node) {
    return Optional.ofNullable(ofNode.get(node));
  }

  public boolean isHere(NodeId node) {
    return here.equals(ofNode.get(node));
  }

  /** Of all bridges of a machine. It stays when another node of the machine takes them over. */
  static String mac(NodeRow machine) {
    return "02:57" + Ipv4.mac(machine.address()).substring("02:42".length());
  }

  /** Its address inside the tunnel of encrypted networks. */
  public static String tunnelAddress(NodeRow machine) {
    return Ipv4.text(TUNNEL.first() + machine.number());
  }
}

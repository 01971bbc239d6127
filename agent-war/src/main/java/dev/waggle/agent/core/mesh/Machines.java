package dev.waggle.agent.core.mesh;

import dev.waggle.agent.core.network.DesiredNetworks;
import dev.waggle.agent.core.network.Machine;
import dev.waggle.agent.core.network.NetworkFailure;
import dev.waggle.model.id.NodeId;
import dev.waggle.model.net.Ipv4;
import dev.waggle.model.net.Ipv6;
import dev.waggle.model.net.Subnet;
import dev.waggle.protocol.network.NodeRow;
import java.nio.ByteBuffer;
import java.nio.charset.StandardCharsets;
import java.util.Comparator;
import java.util.HashMap;
import java.util.HexFormat;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.TreeMap;
import java.util.UUID;
import java.util.function.BinaryOperator;
import java.util.function.Predicate;

/**
 * The machines of a swarm, seen from one of them. {@link Machine} says which nodes are on this one.
 * Other nodes share a machine if they have the same address. Those with an address of the other
 * family cannot be reached, and are left out.
 */
public final class Machines {
  /** Addresses inside the tunnel: a range that no network routes. */
  static final Subnet TUNNEL = Subnet.of("198.19.0.0/16");

  /** Prefers the current node of a machine that has rejoined and left its old node behind. */
  private static final Comparator<NodeRow> NEWER =
      Comparator.comparing(NodeRow::reachable).thenComparingInt(NodeRow::number);

  private final Map<NodeId, NodeRow> ofNode = new HashMap<>();
  private final NodeRow here;
  private final List<NodeRow> others;

  /**
   * @throws NetworkFailure if the table does not name this node
   */
  public Machines(DesiredNetworks desired) {
    List<NodeRow> nodes = desired.table().nodes();
    Map<String, NodeRow> byAddress = new TreeMap<>();
    nodes.forEach(node -> byAddress.merge(node.address(), node, BinaryOperator.maxBy(NEWER)));
    here =
        nodes.stream()
            .filter(node -> node.id().equals(desired.self()))
            .map(self -> byAddress.getOrDefault(self.address(), self))
            .findFirst()
            .orElseThrow(() ->
                new NetworkFailure(
                    "the managers have not added this node to the overlay networks yet"));
    Predicate<NodeRow> isHere = Machine.has(desired);
    byAddress.keySet().removeIf(address -> Ipv6.isIpv6(address) != hasIpv6());
    for (NodeRow node : nodes) {
      Optional.ofNullable(isHere.test(node) ? here : byAddress.get(node.address()))
          .ifPresent(machine -> ofNode.put(node.id(), machine));
    }
    others = byAddress.values().stream().filter(isHere.negate()).toList();
  }

  /** The node that stands for this machine. */
  public NodeRow here() {
    return here;
  }

  /** Whether the data path has IPv6, and not IPv4. */
  boolean hasIpv6() {
    return Ipv6.isIpv6(here.address());
  }

  /** One node for each other machine. */
  public List<NodeRow> others() {
    return others;
  }

  /** Returns the node that represents the given node's machine. */
  public Optional<NodeRow> of(NodeId node) {
    return Optional.ofNullable(ofNode.get(node));
  }

  public boolean isHere(NodeId node) {
    return here.equals(ofNode.get(node));
  }

  /** Returns the MAC of all of a machine's bridges. It is the same for all nodes there. */
  static String mac(NodeRow machine) {
    if (Ipv6.isIpv6(machine.address())) {
      long hash =
          UUID.nameUUIDFromBytes(machine.address().getBytes(StandardCharsets.US_ASCII))
              .getLeastSignificantBits();
      return "06:"
          + HexFormat.ofDelimiter(":")
              .formatHex(ByteBuffer.allocate(8).putLong(hash).array(), 3, 8);
    }
    return "02:57" + Ipv4.mac(machine.address()).substring("02:42".length());
  }

  /** Returns the machine's address inside the tunnel of encrypted networks. */
  public static String tunnelAddress(NodeRow machine) {
    return Ipv4.text(TUNNEL.first() + machine.number());
  }
}

package dev.waggle.manager.core.agents.nettable;

import dev.waggle.manager.core.state.ClusterState;
import dev.waggle.manager.core.state.slot.NodeStanding;
import dev.waggle.model.id.NodeId;
import dev.waggle.model.net.Ipv6;
import dev.waggle.model.object.Node;
import dev.waggle.model.object.node.NodeNetwork;
import dev.waggle.model.object.node.NodeState;
import dev.waggle.model.spec.Role;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.function.Predicate;
import java.util.stream.Stream;

/**
 * Resolves conflicts over the data path address and the tunnel key that a node reports. Two nodes
 * with the same address would receive each other's traffic. The source address of a node's session
 * decides: the node cannot choose it, and all versions store it.
 *
 * <pre>
 * current holder and newcomer          the address
 * connect from the same address        is shared, unless a Ready holder has another boot id
 * a manager and a node on its machine  is shared
 * only the newcomer connects from it   goes to the newcomer
 * the holder has left                  goes to the newcomer
 * otherwise                            stays with the holder
 * </pre>
 *
 * @param hasReported whether a node has reported to this leader, so that its source address is
 *     current
 */
record Claims(ClusterState state, Predicate<NodeId> hasReported) {

  /**
   * The outcome of a report.
   *
   * @param displaced the updated nodes that lose their address or key to this one
   */
  record Decision(Node node, Optional<String> refusal, List<Node> displaced) {}

  /**
   * @param stored the node as the state has it
   * @param wanted the node with its new report applied
   */
  Decision decide(Node stored, Node wanted) {
    Optional<String> address = held(wanted).map(NodeNetwork.Reported::address);
    if (address.isEmpty()) {
      return new Decision(wanted, Optional.empty(), List.of());
    }
    boolean isNew = !held(stored).map(NodeNetwork.Reported::address).equals(address);
    Optional<String> apart = address.filter(any -> isNew).flatMap(own -> otherFamily(wanted, own));
    if (apart.isPresent()) {
      return new Decision(without(wanted, apart.get()), apart, List.of());
    }
    List<Node> displaced = new ArrayList<>();
    for (Node holder : others(wanted, other -> other.address().equals(address.get())).toList()) {
      if (isLocal(wanted) && isLocal(holder) || isBeside(wanted, holder, isNew)) {
        continue;
      }
      // A leader of an older version may have stored the address for both.
      boolean decidable = isNew || hasReported.test(holder.id());
      if (decidable && outranks(wanted, holder)
          || isNew && NodeStanding.hasLeft(state, holder.id())) {
        displaced.add(without(holder, taken(address.get(), wanted)));
      } else if (isNew || decidable && outranks(holder, wanted)) {
        String why = taken(address.get(), holder);
        return new Decision(without(wanted, why), Optional.of(why), List.of());
      }
    }
    return decideKey(stored, wanted, displaced);
  }

  /** A VXLAN device has one IP family. Down nodes count, too, because they may return. */
  private Optional<String> otherFamily(Node node, String address) {
    return others(
            node,
            other -> Ipv6.is(other.address()) != Ipv6.is(address) && !isLoopback(other.address()))
        .filter(other -> NodeStanding.isMember(state, other) && !isLoopback(address))
        .findFirst()
        .map(
            other ->
                "overlay networks need an %s address, as node %s has: join again with such a --data-path-addr"
                    .formatted(Ipv6.is(address) ? "IPv4" : "IPv6", name(other)));
  }

  /** WireGuard identifies peers by key, so a duplicate key would replace the other peer. */
  private Decision decideKey(Node stored, Node wanted, List<Node> displaced) {
    NodeNetwork.Reported said = held(wanted).orElseThrow();
    Optional<String> key = said.tunnelKey();
    if (key.isPresent() && !held(stored).flatMap(NodeNetwork.Reported::tunnelKey).equals(key)) {
      for (Node holder :
          others(
                  wanted,
                  other -> other.tunnelKey().equals(key) && !other.address().equals(said.address()))
              .toList()) {
        if (!NodeStanding.hasLeft(state, holder.id())) {
          String why =
              "node %s has the same WireGuard key: run \"docker node rm %s\" on a manager if that node is gone, or delete agent/tunnel.key in this node's data directory"
                  .formatted(name(holder), holder.id());
          return new Decision(withoutKey(wanted), Optional.of(why), displaced);
        }
        displaced.add(withoutKey(holder));
      }
    }
    return new Decision(wanted, Optional.empty(), displaced);
  }

  private Stream<Node> others(Node node, Predicate<NodeNetwork.Reported> which) {
    return state.nodes().stream()
        .filter(other -> held(other).filter(which).isPresent() && !other.id().equals(node.id()));
  }

  /** Returns the node's stored report; empty if the node takes no part in overlay networks. */
  private static Optional<NodeNetwork.Reported> held(Node node) {
    return node.bookkeeping()
        .network()
        .filter(part -> part.number() != 0 || part.reported().carries())
        .map(NodeNetwork::reported);
  }

  /** Nodes in local mode send no overlay traffic, so their addresses cannot conflict. */
  private static boolean isLocal(Node node) {
    return held(node).filter(NodeNetwork.Reported::local).isPresent();
  }

  private static boolean isBeside(Node node, Node holder, boolean isNew) {
    boolean sameSource =
        source(node).equals(source(holder))
            || isLoopback(source(node))
            || isLoopback(source(holder)) && connectsFromIt(node);
    // Machines behind one NAT have the same source.
    boolean otherKernel =
        isNew
            && holder.status().state() == NodeState.READY
            && holder.bookkeeping().bootId().isPresent()
            && !holder.bookkeeping().bootId().equals(node.bookkeeping().bootId());
    return sameSource && !otherKernel || isOnManager(node, holder) || isOnManager(holder, node);
  }

  /**
   * Returns whether the node runs on the manager's machine, whose source address may be a NAT's.
   * The boot id alone is no proof: a starting or locked node reveals it to any client.
   */
  private static boolean isOnManager(Node node, Node manager) {
    return manager.role() == Role.MANAGER
        && (connectsFromIt(node) || isLoopback(source(node)))
        && node.bookkeeping().bootId().isPresent()
        && node.bookkeeping().bootId().equals(manager.bookkeeping().bootId());
  }

  private static boolean outranks(Node node, Node other) {
    return connectsFromIt(node) && !connectsFromIt(other) && !isLoopback(source(other));
  }

  private static boolean connectsFromIt(Node node) {
    return held(node).filter(part -> part.address().equals(source(node))).isPresent();
  }

  private static String source(Node node) {
    return node.status().addr().orElse("");
  }

  /** A node that connects over loopback is on a manager's machine. */
  private static boolean isLoopback(String source) {
    return source.startsWith("127.") || source.equals("::1") || source.equals("0:0:0:0:0:0:0:1");
  }

  private static String taken(String address, Node holder) {
    return "the data path address %s belongs to node %s on another machine: join again with this machine's own --data-path-addr, or run \"docker node rm %s\" on a manager if that node is gone"
        .formatted(address, name(holder), holder.id());
  }

  private static String name(Node node) {
    return node.id()
        + node.description()
            .hostname()
            .filter(SafePatterns.NAME)
            .map(" (%s)"::formatted)
            .orElse("");
  }

  /**
   * Clears the node's network data. Node number 0 omits it from the network table in any version.
   */
  private static Node without(Node node, String why) {
    NodeNetwork.Reported nothing =
        held(node)
            .orElseThrow()
            .with()
            .carries(false)
            .lack(Optional.of(why))
            .address("")
            .tunnelKey(Optional.empty())
            .guests(List.of())
            .otherAddresses(List.of())
            .leases(Optional.empty())
            .build();
    return with(node, new NodeNetwork(nothing, 0, Map.of()));
  }

  private static Node withoutKey(Node node) {
    NodeNetwork part = node.bookkeeping().network().orElseThrow();
    return with(node, part.withReported(part.reported().withTunnelKey(Optional.empty())));
  }

  private static Node with(Node node, NodeNetwork part) {
    return node.withBookkeeping(node.bookkeeping().withNetwork(Optional.of(part)));
  }
}

package dev.waggle.manager.core.agents.nettable;

import dev.waggle.manager.core.state.ClusterState;
import dev.waggle.manager.core.state.slot.NodeConditions;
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
record DataPathConflicts(ClusterState state, Predicate<NodeId> hasReported) {

  /**
   * The outcome of a report.
   *
   * @param displaced the updated nodes that lose their address or key to this one
   */
  record Decision(Node node, Optional<String> refusal, List<Node> displaced) {}

  /**
   * @param stored the node as the state has it
   * @param updated the node with its new report applied
   */
  Decision decide(Node stored, Node updated) {
    Optional<String> address = reportOf(updated).map(NodeNetwork.Reported::address);
    if (address.isEmpty()) {
      return new Decision(updated, Optional.empty(), List.of());
    }
    boolean isNew = !reportOf(stored).map(NodeNetwork.Reported::address).equals(address);
    Optional<String> familyError =
        isNew ? familyMismatch(updated, address.get()) : Optional.empty();
    if (familyError.isPresent()) {
      return new Decision(disabled(updated, familyError.get()), familyError, List.of());
    }
    List<Node> displaced = new ArrayList<>();
    for (Node holder : others(updated, other -> other.address().equals(address.get())).toList()) {
      if (isLocal(updated) && isLocal(holder) || isSameMachine(updated, holder, isNew)) {
        continue;
      }
      // A leader of an older version may have stored the address for both.
      boolean decidable = isNew || hasReported.test(holder.id());
      if (decidable && outranks(updated, holder)
          || isNew && NodeConditions.hasLeft(state, holder.id())) {
        displaced.add(disabled(holder, takenMessage(address.get(), updated)));
      } else if (isNew || decidable && outranks(holder, updated)) {
        String why = takenMessage(address.get(), holder);
        return new Decision(disabled(updated, why), Optional.of(why), List.of());
      }
    }
    return decideKey(stored, updated, displaced);
  }

  /** A VXLAN device has one IP family. Down nodes count, too, because they may return. */
  private Optional<String> familyMismatch(Node node, String address) {
    return others(
            node,
            other ->
                Ipv6.isIpv6(other.address()) != Ipv6.isIpv6(address)
                    && !isLoopback(other.address()))
        .filter(other -> NodeConditions.isMember(state, other) && !isLoopback(address))
        .findFirst()
        .map(other ->
            "overlay networks need an %s address, as node %s has: join again with such a --data-path-addr"
                .formatted(Ipv6.isIpv6(address) ? "IPv4" : "IPv6", name(other)));
  }

  /** WireGuard identifies peers by key, so a duplicate key would replace the other peer. */
  private Decision decideKey(Node stored, Node updated, List<Node> displaced) {
    NodeNetwork.Reported report = reportOf(updated).orElseThrow();
    Optional<String> key = report.tunnelKey();
    if (key.isPresent() && !reportOf(stored).flatMap(NodeNetwork.Reported::tunnelKey).equals(key)) {
      for (Node holder :
          others(
                  updated,
                  other ->
                      other.tunnelKey().equals(key) && !other.address().equals(report.address()))
              .toList()) {
        if (!NodeConditions.hasLeft(state, holder.id())) {
          String why =
              "node %s has the same WireGuard key: run \"docker node rm %s\" on a manager if that node is gone, or delete agent/tunnel.key in this node's data directory"
                  .formatted(name(holder), holder.id());
          return new Decision(withoutKey(updated), Optional.of(why), displaced);
        }
        displaced.add(withoutKey(holder));
      }
    }
    return new Decision(updated, Optional.empty(), displaced);
  }

  private Stream<Node> others(Node node, Predicate<NodeNetwork.Reported> filter) {
    return state.nodes().stream()
        .filter(
            other -> reportOf(other).filter(filter).isPresent() && !other.id().equals(node.id()));
  }

  /** Returns the node's stored report; empty if the node takes no part in overlay networks. */
  private static Optional<NodeNetwork.Reported> reportOf(Node node) {
    return node.bookkeeping()
        .network()
        .filter(network -> network.number() != 0 || network.reported().overlayReady())
        .map(NodeNetwork::reported);
  }

  /** Nodes in local mode send no overlay traffic, so their addresses cannot conflict. */
  private static boolean isLocal(Node node) {
    return reportOf(node).filter(NodeNetwork.Reported::local).isPresent();
  }

  private static boolean isSameMachine(Node node, Node holder, boolean isNew) {
    boolean sameSource =
        source(node).equals(source(holder))
            || isLoopback(source(node))
            || isLoopback(source(holder)) && connectsFromDataPath(node);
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
        && (connectsFromDataPath(node) || isLoopback(source(node)))
        && node.bookkeeping().bootId().isPresent()
        && node.bookkeeping().bootId().equals(manager.bookkeeping().bootId());
  }

  private static boolean outranks(Node node, Node other) {
    return connectsFromDataPath(node) && !connectsFromDataPath(other) && !isLoopback(source(other));
  }

  private static boolean connectsFromDataPath(Node node) {
    return reportOf(node).filter(network -> network.address().equals(source(node))).isPresent();
  }

  private static String source(Node node) {
    return node.status().addr().orElse("");
  }

  /** A node that connects over loopback is on a manager's machine. */
  private static boolean isLoopback(String source) {
    return source.startsWith("127.") || source.equals("::1") || source.equals("0:0:0:0:0:0:0:1");
  }

  private static String takenMessage(String address, Node holder) {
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
  private static Node disabled(Node node, String why) {
    NodeNetwork.Reported cleared =
        reportOf(node)
            .orElseThrow()
            .with()
            .overlayReady(false)
            .whyNotReady(Optional.of(why))
            .address("")
            .tunnelKey(Optional.empty())
            .standaloneContainers(List.of())
            .otherAddresses(List.of())
            .leases(Optional.empty())
            .build();
    return withNetwork(node, new NodeNetwork(cleared, 0, Map.of()));
  }

  private static Node withoutKey(Node node) {
    NodeNetwork network = node.bookkeeping().network().orElseThrow();
    return withNetwork(
        node, network.withReported(network.reported().withTunnelKey(Optional.empty())));
  }

  private static Node withNetwork(Node node, NodeNetwork network) {
    return node.withBookkeeping(node.bookkeeping().withNetwork(Optional.of(network)));
  }
}

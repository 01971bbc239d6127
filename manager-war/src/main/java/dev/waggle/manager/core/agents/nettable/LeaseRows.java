package dev.waggle.manager.core.agents.nettable;

import dev.waggle.manager.core.state.AllocatedNumber;
import dev.waggle.manager.core.state.ClusterState;
import dev.waggle.model.id.NetworkId;
import dev.waggle.model.id.NodeId;
import dev.waggle.model.net.Ipv4;
import dev.waggle.model.net.LeaseClaims;
import dev.waggle.model.object.Node;
import dev.waggle.model.object.node.NodeNetwork;
import dev.waggle.model.object.node.NodeState;
import dev.waggle.protocol.network.MemberRow;
import dev.waggle.protocol.network.NetworkRow;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.stream.Stream;

/** Builds the network table's rows for addresses leased to standalone containers. */
final class LeaseRows {
  /** Limited because a node inspects these addresses' containers several times a second. */
  private static final int MAX_RECLAIMS_PER_NODE = 32;

  private LeaseRows() {}

  /** Returns the node's leases even if it is Down: its containers may still run. */
  static Stream<MemberRow> of(Node node) {
    return node.bookkeeping().network().stream()
        .flatMap(part -> part.leases().stream())
        .map(lease -> MemberRow.of(node.id(), lease));
  }

  /** Returns the network's lease status. */
  static NetworkRow.Leasing leasing(ClusterState state, NetworkId network) {
    List<NodeId> recalled = new ArrayList<>();
    List<LeaseClaims.Request> refused = new ArrayList<>();
    for (Node node : state.nodes()) {
      Optional<NodeNetwork> part = node.bookkeeping().network();
      if (part.filter(one -> one.recalled().contains(network)).isPresent()) {
        recalled.add(node.id());
      }
      // Skip the requests of a Down node, where no client is waiting.
      if (part.isPresent() && node.status().state() != NodeState.DOWN) {
        refused.addAll(refusedRequests(part.get(), network));
      }
    }
    return new NetworkRow.Leasing(
        recalled,
        refused.stream().map(LeaseClaims.Request::id).toList(),
        addressesToReclaim(state, network, refused));
  }

  /** Returns the addresses to reclaim: those requested, or idle ones if the network is full. */
  private static List<String> addressesToReclaim(
      ClusterState state, NetworkId network, List<LeaseClaims.Request> refused) {
    boolean isFull = refused.stream().anyMatch(request -> request.ip().isEmpty());
    return Stream.concat(
            refused.stream().flatMap(request -> request.ip().stream()),
            isFull
                ? state.nodes().stream().flatMap(node -> idleAddresses(state, node, network))
                : Stream.empty())
        .distinct()
        .toList();
  }

  private static Stream<String> idleAddresses(ClusterState state, Node node, NetworkId network) {
    return of(node)
        .flatMap(lease -> lease.addressOn(network).stream())
        .filter(
            ip -> !state.allocations().isHeld(AllocatedNumber.standalone(network), Ipv4.number(ip)))
        .limit(MAX_RECLAIMS_PER_NODE);
  }

  /** Returns the requests without a lease. They were refused, since leases are granted at once. */
  private static List<LeaseClaims.Request> refusedRequests(NodeNetwork part, NetworkId network) {
    return part.reported().leases().orElse(LeaseClaims.NONE).requests().stream()
        .filter(request -> request.network().equals(network))
        .filter(one -> part.leases().stream().noneMatch(lease -> lease.request().equals(one.id())))
        .toList();
  }
}

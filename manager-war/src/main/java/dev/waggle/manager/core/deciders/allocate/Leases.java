package dev.waggle.manager.core.deciders.allocate;

import dev.waggle.manager.core.deciders.allocate.LeaseAllocation.Claim;
import dev.waggle.manager.core.state.AllocatedNumber;
import dev.waggle.manager.core.state.Draft;
import dev.waggle.manager.core.state.Overlay;
import dev.waggle.model.id.NetworkId;
import dev.waggle.model.id.NodeId;
import dev.waggle.model.net.Ipv4;
import dev.waggle.model.net.Subnet;
import dev.waggle.model.object.Node;
import dev.waggle.model.object.node.NodeNetwork;
import java.util.ArrayList;
import java.util.Collection;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.SortedMap;
import java.util.SortedSet;
import java.util.TreeMap;
import java.util.stream.Stream;

/**
 * Allocates addresses for standalone containers: grants leases, and recalls a node's slice (its
 * block of addresses) when others need it. Only the unmet requests are kept in memory.
 */
final class Leases {
  private final SortedMap<NodeId, List<Claim>> unmetClaims = new TreeMap<>();

  void grant(Draft draft, Pools pools, boolean anyFreed) {
    if (draft.isFullCheck()) {
      unmetClaims.clear();
    }
    SortedSet<NodeId> toCheck = draft.changedNodes();
    if (!draft.changedNetworks().isEmpty()) {
      draft.state().nodes().keys().forEach(toCheck::add);
    } else if (anyFreed) {
      toCheck.addAll(unmetClaims.keySet());
    }
    LeaseAllocation allocation = new LeaseAllocation(draft, pools);
    for (NodeId id : toCheck) {
      unmetClaims.put(id, allocation.reconcile(id));
      unmetClaims.remove(id, List.of());
    }
  }

  /**
   * Recalls all slices of an exhausted network, and any slice with an address that a user
   * requested. A partitioned node may still use its slice, so it is freed only when the node
   * confirms.
   *
   * @param awaited the number spaces that services wait for
   */
  void recall(Draft draft, Collection<Set<String>> awaited) {
    if (unmetClaims.isEmpty() && awaited.isEmpty()) {
      return;
    }
    List<Claim> claims = new ArrayList<>();
    unmetClaims.values().forEach(claims::addAll);
    for (Overlay overlay : draft.state().allocations().overlaysOnAllNodes()) {
      String space = AllocatedNumber.addresses(overlay.id());
      if (overlay.network().spec().isAttachable()
          && awaited.stream().anyMatch(spaces -> spaces.contains(space))) {
        claims.add(new Claim(overlay.id(), Optional.empty()));
      }
    }
    for (Node node : claims.isEmpty() ? List.<Node>of() : draft.state().nodes().stream().toList()) {
      Optional<NodeNetwork> recalling =
          node.bookkeeping()
              .network()
              .filter(nodeNet -> nodeNet.reported().leases().isPresent())
              .flatMap(nodeNet -> withRecalls(draft, nodeNet, claims));
      if (recalling.isPresent()) {
        draft.put(node.withBookkeeping(node.bookkeeping().withNetwork(recalling)));
      }
    }
  }

  /** Returns the node's network state with the new recalls, or empty if there are none. */
  private static Optional<NodeNetwork> withRecalls(
      Draft draft, NodeNetwork nodeNet, List<Claim> claims) {
    Stream<NetworkId> needed =
        claims.stream()
            .filter(
                one -> one.ip().map(ip -> isIn(nodeNet.shareOf(one.network()), ip)).orElse(true))
            .map(Claim::network)
            // Otherwise the next round would end the recall and start it again.
            .filter(id -> NodeAllocation.isRecallNeeded(draft.state().allocations(), nodeNet, id));
    List<NetworkId> all = Stream.concat(nodeNet.recalled().stream(), needed).distinct().toList();
    return all.equals(nodeNet.recalled())
        ? Optional.empty()
        : Optional.of(nodeNet.withRecalled(all));
  }

  private static boolean isIn(Optional<Subnet> slice, String ip) {
    return slice.filter(one -> one.contains(Ipv4.number(ip))).isPresent();
  }
}

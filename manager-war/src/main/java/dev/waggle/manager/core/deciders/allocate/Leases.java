package dev.waggle.manager.core.deciders.allocate;

import dev.waggle.manager.core.deciders.allocate.LeaseAllocation.Wanted;
import dev.waggle.manager.core.state.Draft;
import dev.waggle.manager.core.state.Holding;
import dev.waggle.manager.core.state.Overlay;
import dev.waggle.manager.core.state.decision.DecisionContext;
import dev.waggle.manager.core.state.decision.Features;
import dev.waggle.model.id.NetworkId;
import dev.waggle.model.id.NodeId;
import dev.waggle.model.meta.Feature;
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
  private final SortedMap<NodeId, List<Wanted>> lacking = new TreeMap<>();

  void grant(Draft draft, Pools pools, boolean hasFreed) {
    if (draft.isAboutEverything()) {
      lacking.clear();
    }
    SortedSet<NodeId> due = draft.changedNodes();
    if (!draft.changedNetworks().isEmpty()) {
      draft.state().nodes().keys().forEach(due::add);
    } else if (hasFreed) {
      due.addAll(lacking.keySet());
    }
    LeaseAllocation allocation = new LeaseAllocation(draft, pools);
    for (NodeId id : due) {
      lacking.put(id, allocation.settle(id));
      lacking.remove(id, List.of());
    }
  }

  /**
   * Recalls all slices of an exhausted network, and any slice with an address that a user
   * requested. A partitioned node may still use its slice, so it is freed only when the node
   * confirms.
   *
   * @param awaited the number spaces that services wait for
   */
  void recall(Draft draft, DecisionContext context, Collection<Set<String>> awaited) {
    if (lacking.isEmpty() && awaited.isEmpty()) {
      return;
    }
    List<Wanted> wanted = new ArrayList<>();
    lacking.values().forEach(wanted::addAll);
    for (Overlay overlay : draft.state().holdings().everywhere()) {
      String space = Holding.addresses(overlay.id());
      if (overlay.network().spec().isAttachable()
          && awaited.stream().anyMatch(spaces -> spaces.contains(space))) {
        wanted.add(new Wanted(overlay.id(), Optional.empty()));
      }
    }
    for (Node node : wanted.isEmpty() ? List.<Node>of() : draft.state().nodes().stream().toList()) {
      node.bookkeeping()
          .network()
          .filter(part -> part.reported().leases().isPresent())
          .flatMap(part -> recalling(draft, part, wanted))
          .filter(part -> Features.tryEnable(draft, context, Feature.LEASES))
          .ifPresent(
              part ->
                  draft.put(
                      node.withBookkeeping(node.bookkeeping().withNetwork(Optional.of(part)))));
    }
  }

  /** Returns the node's network state with the new recalls, or empty if there are none. */
  private static Optional<NodeNetwork> recalling(
      Draft draft, NodeNetwork part, List<Wanted> wanted) {
    Stream<NetworkId> needed =
        wanted.stream()
            .filter(one -> one.ip().map(ip -> isIn(part.shareOf(one.network()), ip)).orElse(true))
            .map(Wanted::network)
            // Otherwise the next round would end the recall and start it again.
            .filter(id -> NodeAllocation.isRecallNeeded(draft.state().holdings(), part, id));
    List<NetworkId> all = Stream.concat(part.recalled().stream(), needed).distinct().toList();
    return all.equals(part.recalled()) ? Optional.empty() : Optional.of(part.withRecalled(all));
  }

  private static boolean isIn(Optional<Subnet> slice, String ip) {
    return slice.filter(one -> one.contains(Ipv4.number(ip))).isPresent();
  }
}

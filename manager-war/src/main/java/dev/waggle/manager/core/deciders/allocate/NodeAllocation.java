package dev.waggle.manager.core.deciders.allocate;

import dev.waggle.manager.core.state.AllocatedNumber;
import dev.waggle.manager.core.state.AllocationIndex;
import dev.waggle.manager.core.state.Draft;
import dev.waggle.manager.core.state.Overlay;
import dev.waggle.model.id.NetworkId;
import dev.waggle.model.net.Subnet;
import dev.waggle.model.object.Node;
import dev.waggle.model.object.node.NodeNetwork;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.TreeMap;

/**
 * Allocates a node's number and its shares: its ingress address, and a slice (a block of addresses
 * for standalone containers) of each attachable network.
 */
record NodeAllocation(Draft draft, Pools pools) {
  /** Allocates for the node. Returns true if nothing is missing or waits to be released. */
  boolean reconcile(Node node) {
    Optional<NodeNetwork> found =
        node.bookkeeping()
            .network()
            .filter(nodeNet -> nodeNet.reported().overlayReady() || nodeNet.number() != 0);
    if (found.isEmpty()) {
      return true;
    }
    NodeNetwork nodeNet = found.get();
    AllocationIndex allocations = draft.state().allocations();
    // Keep a removed network's slice until its tasks stop: the engine cannot change it in use.
    Map<String, String> shares = new TreeMap<>(nodeNet.shares());
    shares
        .keySet()
        .removeIf(id ->
            allocations.overlaysOnAllNodes().contains(new NetworkId(id))
                || allocations.tasksOn(new NetworkId(id)).findAny().isEmpty());
    boolean complete = shares.isEmpty();
    List<NetworkId> recalled =
        nodeNet.recalled().stream().filter(id -> isRecallNeeded(allocations, nodeNet, id)).toList();
    complete &= recalled.isEmpty();
    Optional<Overlay> ingress =
        allocations.ingressOverlays().stream()
            .filter(one -> nodeNet.shareOf(one.id()).filter(one.subnet()::overlaps).isPresent())
            .findFirst()
            .or(() -> pools.ingress(Optional.empty()));
    for (Overlay overlay : allocations.overlaysOnAllNodes()) {
      if (overlay.network().spec().isIngress() && !ingress.equals(Optional.of(overlay))) {
        continue; // one address serves all ingress networks
      }
      boolean isRecalled = recalled.contains(overlay.id());
      if (isRecalled
          && (isReturned(nodeNet, overlay.id()) || nodeNet.shareOf(overlay.id()).isEmpty())) {
        shares.remove(overlay.id().value());
        continue;
      }
      Optional<Subnet> share =
          nodeNet
              .shareOf(overlay.id())
              .filter(overlay.subnet()::overlaps)
              .filter(held -> hasOneHolder(AllocatedNumber.share(overlay.id(), held)))
              .or(() -> allocateShare(overlay, nodeNet));
      share.ifPresent(subnet -> shares.put(overlay.id().value(), subnet.toString()));
      complete &= share.isPresent();
    }
    int number =
        nodeNet.number() != 0
                && hasOneHolder(new AllocatedNumber(AllocatedNumber.NODE_NUMBERS, nodeNet.number()))
            ? nodeNet.number()
            : pools.nodeNumbers().take().orElse(0L).intValue();
    draft.put(
        node.withBookkeeping(
            node.bookkeeping()
                .withNetwork(
                    Optional.of(
                        nodeNet.with().number(number).shares(shares).recalled(recalled).build()))));
    return complete && number != 0;
  }

  /**
   * Whether the leader must keep asking the node to give its slice back. The recall lasts until the
   * node has seen the slice removed, so that a stale report cannot free the node's next slice.
   */
  static boolean isRecallNeeded(AllocationIndex allocations, NodeNetwork nodeNet, NetworkId id) {
    return allocations
        .overlaysOnAllNodes()
        .get(id)
        .filter(overlay ->
            nodeNet.shareOf(id).isPresent()
                || isReturned(nodeNet, id)
                || allocations.count(AllocatedNumber.addresses(id)) > overlay.range().size() / 4)
        .isPresent();
  }

  private static boolean isReturned(NodeNetwork nodeNet, NetworkId id) {
    return nodeNet.reported().leases().filter(claims -> claims.returned().contains(id)).isPresent();
  }

  /**
   * Whether the number has only one holder. A manager that joined with an older version lacks the
   * nodes' allocations, and may have allocated it twice.
   */
  private boolean hasOneHolder(AllocatedNumber held) {
    return !draft.state().allocations().isShared(held.space(), held.number());
  }

  private Optional<Subnet> allocateShare(Overlay overlay, NodeNetwork nodeNet) {
    return overlay.network().spec().isIngress()
        ? pools.addresses(overlay).take().map(address -> new Subnet(address, 32))
        : pools.takeSlice(overlay, nodeNet.reported().leases().isPresent());
  }
}

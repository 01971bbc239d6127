package dev.waggle.manager.core.deciders.allocate;

import dev.waggle.manager.core.state.AllocatedNumber;
import dev.waggle.manager.core.state.Draft;
import dev.waggle.manager.core.state.Overlay;
import dev.waggle.model.id.NetworkId;
import dev.waggle.model.id.NodeId;
import dev.waggle.model.net.Ipv4;
import dev.waggle.model.net.Lease;
import dev.waggle.model.net.LeaseClaims;
import dev.waggle.model.net.LeaseClaims.Request;
import dev.waggle.model.object.Node;
import dev.waggle.model.object.node.NodeNetwork;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.HashSet;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;

/**
 * Grants the addresses that a node claims for its standalone containers, as leases. Must run before
 * any other address is taken in the round, because a {@link NumberPool} prefetches its next number.
 */
record LeaseAllocation(Draft draft, Pools pools) {
  /**
   * A requested address on a network.
   *
   * @param ip empty if any address will do
   */
  record Claim(NetworkId network, Optional<String> ip) {
    static Claim by(Request request) {
      return new Claim(request.network(), request.ip());
    }

    static Claim of(NetworkId network, String ip) {
      return new Claim(network, Optional.of(ip));
    }
  }

  /** Updates the node's leases. Returns the addresses that could not be granted. */
  List<Claim> reconcile(NodeId id) {
    Optional<NodeNetwork> found = networkOf(id);
    if (found.isEmpty()) {
      return List.of();
    }
    NodeNetwork nodeNet = found.get();
    LeaseClaims claims = nodeNet.reported().leases().orElse(LeaseClaims.NONE);
    Map<Claim, Lease> leases = new LinkedHashMap<>();
    Map<Claim, String> staticClaims = staticClaims(claims);
    Set<String> requests = new HashSet<>(claims.requests().stream().map(Request::id).toList());
    for (Lease lease : nodeNet.leases()) {
      Claim address = Claim.of(lease.network(), lease.ip());
      if (overlay(address).isEmpty()) {
        continue;
      }
      if (requests.contains(lease.request()) || nodeNet.reported().leases().isEmpty()) {
        leases.put(address, lease);
      } else if (staticClaims.containsKey(address)) {
        // Use the new request's id: the node ignores a lease whose request it has released.
        String request = staticClaims.get(address);
        leases.put(
            address, request.isEmpty() ? lease : new Lease(lease.network(), lease.ip(), request));
      }
    }
    List<Claim> unmet = new ArrayList<>();
    Set<Claim> inUse = inUse(nodeNet);
    staticClaims.forEach((address, request) -> {
      if (!leases.containsKey(address) && overlay(address).isPresent()) {
        if (isGrantable(address, inUse.contains(address))) {
          leases.put(address, new Lease(address.network(), address.ip().orElseThrow(), request));
        } else {
          unmet.add(address);
        }
      }
    });
    put(id, leases);
    leases.values().forEach(lease -> requests.remove(lease.request()));
    for (Request request : claims.requests()) {
      if (request.ip().isEmpty() && requests.contains(request.id())) {
        overlay(Claim.by(request))
            .ifPresent(overlay ->
                pools
                    .addresses(overlay)
                    .take()
                    .map(address -> new Lease(overlay.id(), Ipv4.text(address), request.id()))
                    .ifPresentOrElse(
                        lease -> leases.put(Claim.of(lease.network(), lease.ip()), lease),
                        () -> unmet.add(Claim.by(request))));
      }
    }
    put(id, leases);
    return unmet;
  }

  /** Maps each specific address that the node claims to its first request's id, or to "". */
  private static Map<Claim, String> staticClaims(LeaseClaims claims) {
    Map<Claim, String> requests = new HashMap<>();
    Map<Claim, String> staticClaims = new LinkedHashMap<>();
    claims.requests().forEach(request -> requests.putIfAbsent(Claim.by(request), request.id()));
    for (LeaseClaims.Kept kept : claims.kept()) {
      kept.ips().stream()
          .map(ip -> Claim.of(kept.network(), ip))
          .forEach(address -> staticClaims.put(address, requests.getOrDefault(address, "")));
    }
    claims.requests().stream()
        .filter(request -> request.ip().isPresent())
        .forEach(request -> staticClaims.putIfAbsent(Claim.by(request), request.id()));
    return staticClaims;
  }

  private static Set<Claim> inUse(NodeNetwork nodeNet) {
    Set<Claim> inUse = new HashSet<>();
    nodeNet.reported().standaloneContainers().stream()
        .flatMap(container -> container.addresses().stream())
        .forEach(at -> inUse.add(Claim.of(at.network(), at.ip())));
    return inUse;
  }

  private boolean isGrantable(Claim address, boolean usedByNode) {
    long number = Ipv4.number(address.ip().orElseThrow());
    return pools.isRequestable(overlay(address).orElseThrow(), number)
        && (usedByNode || pools.isFree(AllocatedNumber.standalone(address.network()), number));
  }

  /** Returns the network, if it is attachable and its subnet contains the address. */
  private Optional<Overlay> overlay(Claim address) {
    return draft
        .state()
        .allocations()
        .overlaysOnAllNodes()
        .get(address.network())
        .filter(overlay -> overlay.network().spec().isAttachable())
        .filter(
            overlay -> address.ip().map(Ipv4::number).map(overlay.subnet()::contains).orElse(true));
  }

  private Optional<NodeNetwork> networkOf(NodeId id) {
    return draft.state().nodes().get(id).flatMap(node -> node.bookkeeping().network());
  }

  private void put(NodeId id, Map<Claim, Lease> leases) {
    Node node = draft.state().nodes().get(id).orElseThrow();
    NodeNetwork nodeNet = networkOf(id).orElseThrow().withLeases(List.copyOf(leases.values()));
    draft.put(node.withBookkeeping(node.bookkeeping().withNetwork(Optional.of(nodeNet))));
  }
}

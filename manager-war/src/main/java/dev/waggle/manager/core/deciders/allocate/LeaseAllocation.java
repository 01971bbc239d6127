package dev.waggle.manager.core.deciders.allocate;

import dev.waggle.manager.core.state.Draft;
import dev.waggle.manager.core.state.Holding;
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
  record Wanted(NetworkId network, Optional<String> ip) {
    static Wanted by(Request request) {
      return new Wanted(request.network(), request.ip());
    }

    static Wanted of(NetworkId network, String ip) {
      return new Wanted(network, Optional.of(ip));
    }
  }

  /** Updates the node's leases. Returns the addresses that could not be granted. */
  List<Wanted> settle(NodeId id) {
    Optional<NodeNetwork> found = partOf(id);
    if (found.isEmpty()) {
      return List.of();
    }
    NodeNetwork part = found.get();
    LeaseClaims claims = part.reported().leases().orElse(LeaseClaims.NONE);
    Map<Wanted, Lease> leases = new LinkedHashMap<>();
    Map<Wanted, String> chosen = chosen(claims);
    Set<String> requests = new HashSet<>(claims.requests().stream().map(Request::id).toList());
    for (Lease lease : part.leases()) {
      Wanted address = Wanted.of(lease.network(), lease.ip());
      if (overlay(address).isEmpty()) {
        continue;
      }
      if (requests.contains(lease.request()) || part.reported().leases().isEmpty()) {
        leases.put(address, lease);
      } else if (chosen.containsKey(address)) {
        // Use the new request's id: the node ignores a lease whose request it has released.
        String request = chosen.get(address);
        leases.put(
            address, request.isEmpty() ? lease : new Lease(lease.network(), lease.ip(), request));
      }
    }
    List<Wanted> lacking = new ArrayList<>();
    Set<Wanted> running = running(part);
    chosen.forEach(
        (address, request) -> {
          if (!leases.containsKey(address) && overlay(address).isPresent()) {
            if (isOpen(address, running.contains(address))) {
              leases.put(
                  address, new Lease(address.network(), address.ip().orElseThrow(), request));
            } else {
              lacking.add(address);
            }
          }
        });
    put(id, leases);
    leases.values().forEach(lease -> requests.remove(lease.request()));
    for (Request request : claims.requests()) {
      if (request.ip().isEmpty() && requests.contains(request.id())) {
        overlay(Wanted.by(request))
            .ifPresent(
                overlay ->
                    pools
                        .addresses(overlay)
                        .take()
                        .map(address -> new Lease(overlay.id(), Ipv4.text(address), request.id()))
                        .ifPresentOrElse(
                            lease -> leases.put(Wanted.of(lease.network(), lease.ip()), lease),
                            () -> lacking.add(Wanted.by(request))));
      }
    }
    put(id, leases);
    return lacking;
  }

  /** Maps each specific address that the node claims to its first request's id, or to "". */
  private static Map<Wanted, String> chosen(LeaseClaims claims) {
    Map<Wanted, String> requests = new HashMap<>();
    Map<Wanted, String> chosen = new LinkedHashMap<>();
    claims.requests().forEach(request -> requests.putIfAbsent(Wanted.by(request), request.id()));
    for (LeaseClaims.Kept kept : claims.kept()) {
      kept.ips().stream()
          .map(ip -> Wanted.of(kept.network(), ip))
          .forEach(address -> chosen.put(address, requests.getOrDefault(address, "")));
    }
    claims.requests().stream()
        .filter(request -> request.ip().isPresent())
        .forEach(request -> chosen.putIfAbsent(Wanted.by(request), request.id()));
    return chosen;
  }

  private static Set<Wanted> running(NodeNetwork part) {
    Set<Wanted> running = new HashSet<>();
    part.reported().guests().stream()
        .flatMap(container -> container.addresses().stream())
        .forEach(at -> running.add(Wanted.of(at.network(), at.ip())));
    return running;
  }

  private boolean isOpen(Wanted address, boolean runsHere) {
    long number = Ipv4.number(address.ip().orElseThrow());
    return pools.isOpen(overlay(address).orElseThrow(), number)
        && (runsHere || pools.isFree(Holding.standalone(address.network()), number));
  }

  /** Returns the network, if it is attachable and its subnet contains the address. */
  private Optional<Overlay> overlay(Wanted address) {
    return draft
        .state()
        .holdings()
        .everywhere()
        .get(address.network())
        .filter(overlay -> overlay.network().spec().isAttachable())
        .filter(
            overlay -> address.ip().map(Ipv4::number).map(overlay.subnet()::contains).orElse(true));
  }

  private Optional<NodeNetwork> partOf(NodeId id) {
    return draft.state().nodes().get(id).flatMap(node -> node.bookkeeping().network());
  }

  private void put(NodeId id, Map<Wanted, Lease> leases) {
    Node node = draft.state().nodes().get(id).orElseThrow();
    NodeNetwork part = partOf(id).orElseThrow().withLeases(List.copyOf(leases.values()));
    draft.put(node.withBookkeeping(node.bookkeeping().withNetwork(Optional.of(part))));
  }
}

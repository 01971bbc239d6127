package dev.waggle.model.net;

import dev.waggle.model.id.NetworkId;
import java.util.List;
import java.util.Optional;

/**
 * All addresses that a node wants for its standalone containers. A {@link Lease} that is not among
 * them ends, so a lost message or a crash leaks nothing.
 *
 * @param kept the addresses that its containers have, running or not
 * @param returned the networks whose slice (its own address block) it gives back to the leader
 * @param serial orders the claims of one agent process, so that a delayed heartbeat cannot end
 *     newer leases. It is not stored
 */
public record LeaseClaims(
    List<Kept> kept, List<Request> requests, List<NetworkId> returned, long serial) {
  public static final LeaseClaims NONE = new LeaseClaims(List.of(), List.of(), List.of());

  /** The limit on one node's leased addresses, on all networks together. */
  public static final int MAX_ADDRESSES = 2_000;

  /** The limit on one node's pending requests. */
  public static final int MAX_REQUESTS = 64;

  public LeaseClaims {
    kept = List.copyOf(kept);
    requests = List.copyOf(requests);
    returned = List.copyOf(returned);
  }

  public LeaseClaims(List<Kept> kept, List<Request> requests, List<NetworkId> returned) {
    this(kept, requests, returned, 0);
  }

  /** The addresses on one network. */
  public record Kept(NetworkId network, List<String> ips) {
    public Kept {
      ips = List.copyOf(ips);
    }
  }

  /**
   * The request for one more address.
   *
   * @param id random, so that a repeated report gets no second address
   * @param ip empty for any
   */
  public record Request(String id, NetworkId network, Optional<String> ip) {}
}

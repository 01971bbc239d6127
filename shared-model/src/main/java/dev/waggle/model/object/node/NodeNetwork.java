package dev.waggle.model.object.node;

import dev.waggle.model.id.NetworkId;
import dev.waggle.model.id.TaskId;
import dev.waggle.model.meta.Copies;
import dev.waggle.model.net.Lease;
import dev.waggle.model.net.LeaseClaims;
import dev.waggle.model.net.Subnet;
import io.soabase.recordbuilder.core.RecordBuilder;
import java.util.List;
import java.util.Map;
import java.util.Optional;

/**
 * A node's part in overlay networks: what it has reported, and what the allocator gave it.
 *
 * @param number 1 to 65,534 for the node's life; 0 until it first carries networks
 * @param shares by the id of a network, in CIDR form: its one address on ingress, its slice of an
 *     attachable network
 * @param leases the addresses of its standalone containers outside of its slices
 * @param recalled the networks that are short of addresses, so that it is to have no slice of them
 */
@RecordBuilder
public record NodeNetwork(
    Reported reported,
    int number,
    Map<String, String> shares,
    List<Lease> leases,
    List<NetworkId> recalled)
    implements NodeNetworkBuilder.With {
  public NodeNetwork {
    shares = Copies.of(shares);
    leases = Copies.of(leases);
    recalled = Copies.of(recalled);
  }

  /** Of a node without leases. */
  public NodeNetwork(Reported reported, int number, Map<String, String> shares) {
    this(reported, number, shares, List.of(), List.of());
  }

  /**
   * What a new leader must know of the node before it has heard from it.
   *
   * @param carries whether tasks on overlay networks can run there now
   * @param lack why they cannot, and what to type
   * @param local whether it is in local mode
   * @param address of its data path
   * @param mtu of that link, in bytes
   * @param used subnets that its host has for other ends
   * @param stopping tasks that it stops of its own accord
   * @param leases empty if its version has none
   * @param shared those of {@code used} that an overlay network may overlap all the same
   */
  @RecordBuilder
  public record Reported(
      boolean carries,
      Optional<String> lack,
      boolean local,
      String address,
      int mtu,
      List<String> used,
      Optional<String> tunnelKey,
      List<Guest> guests,
      List<String> otherAddresses,
      List<TaskId> stopping,
      Optional<LeaseClaims> leases,
      List<String> shared)
      implements NodeNetworkReportedBuilder.With {
    public Reported {
      used = Copies.of(used);
      shared = Copies.of(shared);
      otherAddresses = Copies.of(otherAddresses);
      stopping = Copies.of(stopping);
      guests = Copies.of(guests);
    }

    /** Whether its host has addresses of the subnet for ends that rule out an overlay on it. */
    public boolean uses(Subnet subnet) {
      return used.stream()
          .anyMatch(one -> subnet.overlaps(Subnet.of(one)) && !shared.contains(one));
    }
  }

  /** A container on attachable networks that is no task. */
  public record Guest(
      String id, List<GuestAddress> addresses, List<String> names, List<String> nameservers) {
    public Guest {
      addresses = Copies.of(addresses);
      names = Copies.of(names);
      nameservers = Copies.of(nameservers);
    }
  }

  /** A guest's place on one network. */
  public record GuestAddress(
      NetworkId network, String ip, Optional<String> mac, List<String> aliases) {
    public GuestAddress {
      aliases = Copies.of(aliases);
    }
  }

  public Optional<Subnet> shareOf(NetworkId network) {
    return Optional.ofNullable(shares.get(network.value())).map(Subnet::of);
  }
}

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
 * A node's overlay network state: what it reported, and what the allocator assigned to it.
 *
 * @param number 1 to 65,534, fixed once assigned; 0 until the node can run overlay networks
 * @param shares by network id, in CIDR form: the node's one address on ingress, or its address
 *     slice of an attachable network
 * @param leases the addresses of its standalone containers outside of its slices
 * @param recalled the networks that are short of addresses, so that the node gets no slice of them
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

  public NodeNetwork(Reported reported, int number, Map<String, String> shares) {
    this(reported, number, shares, List.of(), List.of());
  }

  /**
   * The node's last network report, stored so that a new leader has it before the next heartbeat.
   *
   * @param overlayReady whether the node can run tasks on overlay networks now
   * @param whyNotReady why it cannot, and the command that fixes it
   * @param local whether overlay networks are plain bridges there, with no link to other nodes
   * @param address its data path address
   * @param mtu the MTU of that link, in bytes
   * @param used subnets that the host uses for other purposes
   * @param standaloneContainers its standalone containers
   * @param stopping tasks that the node itself is stopping
   * @param leases empty if the node's version does not support leases
   * @param shared the subnets of {@code used} that an overlay network may still overlap
   */
  @RecordBuilder
  public record Reported(
      boolean overlayReady,
      Optional<String> whyNotReady,
      boolean local,
      String address,
      int mtu,
      List<String> used,
      Optional<String> tunnelKey,
      List<StandaloneContainer> standaloneContainers,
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
      standaloneContainers = Copies.of(standaloneContainers);
    }

    /** Whether tasks on encrypted networks can run there. A local network needs no tunnel. */
    public boolean canEncrypt() {
      return local || tunnelKey.isPresent();
    }

    /** Whether the host uses addresses of the subnet in a way that rules out an overlay on it. */
    public boolean uses(Subnet subnet) {
      return used.stream()
          .anyMatch(one -> subnet.overlaps(Subnet.of(one)) && !shared.contains(one));
    }
  }

  /** A standalone container on attachable networks. */
  public record StandaloneContainer(
      String id, List<StandaloneAddress> addresses, List<String> names, List<String> nameservers) {
    public StandaloneContainer {
      addresses = Copies.of(addresses);
      names = Copies.of(names);
      nameservers = Copies.of(nameservers);
    }
  }

  /** A standalone container's address on one network. */
  public record StandaloneAddress(
      NetworkId network, String ip, Optional<String> mac, List<String> aliases) {
    public StandaloneAddress {
      aliases = Copies.of(aliases);
    }
  }

  public Optional<Subnet> shareOf(NetworkId network) {
    return Optional.ofNullable(shares.get(network.value())).map(Subnet::of);
  }
}

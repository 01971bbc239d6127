package dev.waggle.protocol.network;

import dev.waggle.model.id.NetworkId;
import dev.waggle.model.id.NodeId;
import dev.waggle.model.meta.Copies;
import dev.waggle.model.net.Ipv4;
import dev.waggle.model.net.Ipv6Pool;
import dev.waggle.model.net.OverlayLabels;
import dev.waggle.model.net.OverlayPools;
import dev.waggle.model.net.Subnet;
import io.soabase.recordbuilder.core.RecordBuilder;
import java.time.Instant;
import java.util.List;
import java.util.Map;
import java.util.Optional;

/**
 * An overlay network.
 *
 * @param port UDP port of the swarm's data path; encrypted networks use another inside the tunnel
 * @param mtu in bytes, as a container has it
 * @param slices for an attachable network, the subnet that each node's engine allocates from
 * @param leasing empty unless it is attachable and all managers support leases
 * @param description empty in a table that an older version saved
 * @param ipv6Ports for an ingress network, whether published ports answer on IPv6, too
 * @param pools empty if subnet and gateway suffice; else the subnet is the pools' {@linkplain
 *     OverlayPools span}
 */
@RecordBuilder
public record NetworkRow(
    NetworkId id,
    String name,
    int vni,
    int port,
    String subnet,
    String gateway,
    int mtu,
    boolean internal,
    boolean ingress,
    boolean encrypted,
    boolean attachable,
    Map<String, String> slices,
    Optional<Leasing> leasing,
    Optional<Description> description,
    boolean ipv6Ports,
    Optional<OverlayPools> pools)
    implements NetworkRowBuilder.With {
  public NetworkRow {
    slices = Copies.of(slices);
  }

  /**
   * The leader's instructions for a network that is short of addresses.
   *
   * @param recalled the nodes that must return their address slices, and not start to use them
   * @param refused ids of the requests that got no lease
   * @param wanted addresses that could serve those requests; stopped containers must release them
   */
  public record Leasing(List<NodeId> recalled, List<String> refused, List<String> wanted) {
    public Leasing {
      recalled = Copies.of(recalled);
      refused = Copies.of(refused);
      wanted = Copies.of(wanted);
    }
  }

  /** Whether this is an extra ingress network, which only adds addresses to the first one. */
  public boolean isExtension() {
    return description.filter(one -> one.labels().containsKey(OverlayLabels.EXTENSION)).isPresent();
  }

  /** Whether the address is in the network's subnet. */
  public boolean has(String ip) {
    return Subnet.of(subnet).contains(Ipv4.number(ip));
  }

  /** The network's IPv4 subnets. Addresses between them are outside the network. */
  public List<String> subnets() {
    return pools
        .map(all -> all.ipv4().stream().map(pool -> pool.subnet().toString()).toList())
        .orElse(List.of(subnet));
  }

  public Optional<Ipv6Pool> ipv6() {
    return pools.flatMap(OverlayPools::ipv6);
  }

  public boolean isRecalledFrom(NodeId node) {
    return leasing.filter(one -> one.recalled().contains(node)).isPresent();
  }

  /**
   * The details that only {@code docker network inspect} needs, on a worker.
   *
   * @param range its {@code --ip-range}
   */
  public record Description(
      Instant created,
      Optional<String> range,
      Map<String, String> options,
      Map<String, String> labels) {
    public Description {
      options = Copies.of(options);
      labels = Copies.of(labels);
    }
  }
}

package dev.waggle.protocol.network;

import dev.waggle.model.id.NetworkId;
import dev.waggle.model.id.NodeId;
import dev.waggle.model.id.ServiceId;
import dev.waggle.model.meta.Copies;
import dev.waggle.model.net.Lease;
import io.soabase.recordbuilder.core.RecordBuilder;
import java.util.List;
import java.util.Optional;

/**
 * A member of overlay networks: a task, from its assignment to its end, or a standalone container.
 *
 * @param id the task id, or a standalone container's id
 * @param service empty for a standalone container. The service's row may go before the task's
 * @param addresses in the order of the task's attachments
 * @param names the member's own DNS names: container name, host name and short id
 * @param nameservers from the task's spec; empty to use the host's
 * @param ports the service's current published ports, with the targets from the task's own spec
 */
@RecordBuilder
public record MemberRow(
    String id,
    Optional<ServiceId> service,
    NodeId node,
    TrafficState trafficState,
    List<Address> addresses,
    List<String> names,
    List<String> nameservers,
    List<MeshPort> ports)
    implements MemberRowBuilder.With {
  private static final String LEASE = "lease:";

  public MemberRow {
    addresses = Copies.of(addresses);
    names = Copies.of(names);
    nameservers = Copies.of(nameservers);
    ports = Copies.of(ports);
  }

  /** Which traffic a member receives. */
  public enum TrafficState {
    /** Reachable by its address, but in no load balancer: it starts, or is unhealthy. */
    NOT_YET_SERVING,
    /** Running, healthy and desired, and so in the load balancers. */
    SERVING,
    /** About to stop: every node removes the member from load balancers and DNS. */
    LEAVING,
    /** All connected nodes have removed the member, so it may stop. Sent to its own node. */
    DRAINED;

    /** The name that released versions send. */
    public String apiName() {
      return this == NOT_YET_SERVING ? "COMING" : name();
    }
  }

  /**
   * A member's address on one network.
   *
   * @param mac set for a standalone container whose MAC address is not derived from its IP
   * @param aliases the network aliases of a standalone container
   */
  public record Address(NetworkId network, String ip, Optional<String> mac, List<String> aliases) {
    public Address {
      aliases = Copies.of(aliases);
    }

    public static Address of(NetworkId network, String ip) {
      return new Address(network, ip, Optional.empty(), List.of());
    }
  }

  /**
   * Returns a placeholder row for a leased address without a running container, so that nodes of
   * any version add routes to it. The row is {@code LEAVING}, because the leader then reports
   * {@code DRAINED} to its node once all nodes have applied it.
   */
  public static MemberRow of(NodeId node, Lease lease) {
    return new MemberRow(
        LEASE + lease.network().value() + ":" + lease.ip() + ":" + lease.request(),
        Optional.empty(),
        node,
        TrafficState.LEAVING,
        List.of(Address.of(lease.network(), lease.ip())),
        List.of(),
        List.of(),
        List.of());
  }

  public boolean isLease() {
    return id.startsWith(LEASE);
  }

  public boolean isLeaseFor(String request) {
    return isLease() && id.endsWith(":" + request);
  }

  public Optional<String> addressOn(NetworkId network) {
    return addresses.stream().filter(a -> a.network().equals(network)).map(Address::ip).findFirst();
  }
}

package dev.waggle.agent.core.mesh;

import dev.waggle.agent.core.network.DesiredNetworks;
import dev.waggle.agent.core.network.Devices;
import dev.waggle.agent.core.network.NetworkFailure;
import dev.waggle.model.id.NetworkId;
import dev.waggle.model.net.Ipv6Pool;
import dev.waggle.model.spec.network.PortProtocol;
import dev.waggle.protocol.network.MemberRow;
import dev.waggle.protocol.network.NetworkRow;
import io.soabase.recordbuilder.core.RecordBuilder;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.function.Function;

/**
 * The routing plan of one machine: its networks, virtual IPs and published ports.
 *
 * @param localMembers the tasks and standalone containers on this machine
 * @param endpoints with all addresses on other machines: nothing is flooded or learned
 * @param troubles warnings about parts of the table that cannot be implemented
 */
@RecordBuilder
public record MeshPlan(
    Machines machines,
    List<NetworkRow> networks,
    List<MemberRow> localMembers,
    Endpoints endpoints,
    List<VirtualIp> virtualIps,
    List<Published> published,
    List<String> troubles)
    implements MeshPlanBuilder.With {

  /**
   * An address on another machine.
   *
   * @param via where its frames are sent
   */
  public record Neighbour(NetworkId network, String ip, String mac, String via) {}

  /** A service's virtual IP, and the task addresses that it balances over. */
  public record VirtualIp(NetworkId network, String ip, List<String> targets) {}

  /** A network that has IPv6, too. */
  public record DualStack(NetworkRow row, Ipv6Pool pool) {
    public String bridge() {
      return Devices.bridge(row.id());
    }
  }

  /** A port of the host, at one loopback address or else at all addresses. */
  public record HostPort(PortProtocol protocol, int number, Optional<String> loopback) {
    public HostPort(PortProtocol protocol, int number) {
      this(protocol, number, Optional.empty());
    }

    /** Returns the ports that could take a flow to one of the host's addresses. */
    static List<HostPort> of(PortProtocol protocol, Flow flow) {
      return List.of(
          new HostPort(protocol, flow.port()),
          new HostPort(protocol, flow.port(), Optional.of(flow.original())));
    }

    /** Returns the port as a key of an nftables set or map. */
    String key() {
      return protocol.apiName() + " . " + number;
    }

    String chain() {
      return "p-" + protocol.apiName() + "-" + number;
    }

    @Override
    public String toString() {
      return loopback.map(ip -> ip + ":").orElse("") + number + "/" + protocol.apiName();
    }
  }

  /**
   * A task behind a published port, by its address on ingress.
   *
   * @param machine the data path address of its machine; {@code otherAddresses} has the rest
   */
  public record Backend(String ip, int port, String machine, List<String> otherAddresses) {
    /** Hashes only the IP, to keep searches in a large service cheap. */
    @Override
    public int hashCode() {
      return ip.hashCode();
    }
  }

  /** A port, and the tasks that take its connections in turn. */
  public record Published(HostPort port, boolean keepsClientAddress, List<Backend> backends) {}

  /**
   * @throws NetworkFailure if the table does not name this node
   */
  public static MeshPlan of(DesiredNetworks desired) {
    return new MeshPlanner(desired.table(), Endpoints.of(desired)).plan();
  }

  /** The plan of another desired state. Only the members that differ are planned again. */
  public MeshPlan next(DesiredNetworks desired) {
    return new MeshPlanner(desired.table(), endpoints.next(desired)).plan();
  }

  /** The first ingress network. All machines have it, so replies to their clients go through it. */
  public Optional<NetworkRow> ingress() {
    return ingresses().stream().findFirst();
  }

  /** The published ports that are to answer on IPv6. */
  public List<HostPort> ipv6Ports() {
    return ingress().filter(NetworkRow::ipv6Ports).isPresent()
        ? published.stream().map(Published::port).filter(port -> port.loopback().isEmpty()).toList()
        : List.of();
  }

  List<VirtualIp> virtualIpsOn(NetworkId network) {
    return virtualIps.stream().filter(one -> one.network().equals(network)).toList();
  }

  public List<DualStack> dualStacks() {
    return networks.stream()
        .flatMap(row -> row.ipv6().map(pool -> new DualStack(row, pool)).stream())
        .toList();
  }

  public List<Ipv6Pool> ipv6Pools() {
    return dualStacks().stream().map(DualStack::pool).toList();
  }

  /** Returns the first ingress network, and then those that were added for more addresses. */
  List<NetworkRow> ingresses() {
    return networks.stream()
        .filter(NetworkRow::ingress)
        .sorted(Comparator.comparing(NetworkRow::isExtension))
        .toList();
  }

  /** Formats one attribute of all ingress networks as an nftables match value. */
  String anyIngress(Function<NetworkRow, String> part) {
    return nftSet(ingresses().stream().map(part).toList());
  }

  static String nftSet(List<String> all) {
    return all.size() == 1 ? all.getFirst() : "{ " + String.join(", ", all) + " }";
  }

  /** Returns the virtual IPs and the machine's ingress address, for which the host answers ARP. */
  List<MeshDevices.DeviceAddress> arpAddresses() {
    List<MeshDevices.DeviceAddress> all = new ArrayList<>();
    virtualIps.forEach(
        one -> all.add(new MeshDevices.DeviceAddress(Devices.bridge(one.network()), one.ip())));
    for (NetworkRow ingress : ingresses()) {
      machines
          .here()
          .ingressAddress()
          .filter(ingress::has)
          .ifPresent(
              ip -> all.add(new MeshDevices.DeviceAddress(Devices.bridge(ingress.id()), ip)));
    }
    return all;
  }

  /** Returns a copy without the published ports that other programs have taken. */
  public MeshPlan without(Set<HostPort> taken) {
    return withPublished(published.stream().filter(one -> !taken.contains(one.port())).toList());
  }
}

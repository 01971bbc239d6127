package dev.waggle.agent.core.mesh;

import dev.waggle.agent.core.mesh.MeshPlan.HostPort;
import dev.waggle.agent.core.mesh.MeshPlan.Published;
import dev.waggle.agent.core.mesh.MeshPlan.VirtualIp;
import dev.waggle.model.id.NetworkId;
import dev.waggle.model.spec.network.PortProtocol;
import dev.waggle.protocol.network.MemberRow;
import dev.waggle.protocol.network.MeshPort;
import dev.waggle.protocol.network.NetworkRow;
import dev.waggle.protocol.network.NetworkTable;
import dev.waggle.protocol.network.ServiceRow;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;

/** The translation of the network table into a {@link MeshPlan}. */
final class MeshPlanner {
  private final NetworkTable table;
  private final Endpoints endpoints;
  private final Layout layout;
  private final List<String> troubles = new ArrayList<>();

  MeshPlanner(NetworkTable table, Endpoints endpoints) {
    this.table = table;
    this.endpoints = endpoints;
    this.layout = endpoints.layout();
  }

  MeshPlan plan() {
    endpoints.localMembers().forEach(this::checkAddresses);
    List<VirtualIp> virtualIps = new ArrayList<>();
    table.services().forEach(service -> addVirtualIps(service, virtualIps));
    Map<HostPort, Published> published = new LinkedHashMap<>();
    if (!layout.ingress().isEmpty() && layout.machines().here().ingressAddress().isPresent()) {
      for (ServiceRow service : table.services()) {
        service.forEachPort((port, loopback) -> addPort(service, port, loopback, published));
      }
    }
    return new MeshPlan(
        layout.machines(),
        table.networks(),
        endpoints.localMembers(),
        endpoints,
        virtualIps,
        List.copyOf(published.values()),
        troubles);
  }

  private void checkAddresses(MemberRow member) {
    for (MemberRow.Address address : member.addresses()) {
      Optional<NetworkRow> network = layout.network(address.network());
      Optional<String> slice = network.flatMap(on -> layout.foreignSlice(member, on, address.ip()));
      if (slice.isPresent()) {
        troubles.add(
            "network %s: the range %s is reserved for another node: give the container at %s another --ip"
                .formatted(network.orElseThrow().name(), slice.get(), address.ip()));
      }
    }
  }

  private void addVirtualIps(ServiceRow service, List<VirtualIp> virtualIps) {
    for (ServiceRow.Presence presence : service.networks()) {
      NetworkId on = presence.network();
      if (layout.network(on).filter(network -> !network.ingress()).isPresent()
          && presence.vip().isPresent()) {
        virtualIps.add(
            new VirtualIp(
                on, presence.vip().get(), presence.targets(endpoints.targets(service.id(), on))));
      }
    }
  }

  private void addPort(
      ServiceRow service,
      MeshPort port,
      Optional<String> loopback,
      Map<HostPort, Published> published) {
    int dataPath = layout.ingress().getFirst().port();

    if (port.protocol() == PortProtocol.UDP
        && List.of(dataPath, dataPath + 1, PeerChecks.TUNNEL_PORT).contains(port.published())) {
      troubles.add(
          "port "
              + hostPort(port)
              + " is used by overlay networks: publish another port for "
              + service.name());
    } else if (isPort(port.published())) {
      published.putIfAbsent(
          hostPort(port),
          new Published(
              new HostPort(port.protocol(), port.published(), loopback),
              // As under Compose, a proxy on the host comes from a private address.
              service.keepsClientAddress() && loopback.isEmpty(),
              endpoints.backends(service.id(), hostPort(port))));
    }
  }

  /** The API accepts any number, and one invalid port would fail the rules of all services. */
  static boolean isPort(int number) {
    return number > 0 && number <= 0xffff;
  }

  static HostPort hostPort(MeshPort port) {
    return new HostPort(port.protocol(), port.published());
  }
}

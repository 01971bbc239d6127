package dev.waggle.agent.core.network;

import dev.waggle.model.id.ClusterId;
import dev.waggle.model.id.NetworkId;
import dev.waggle.model.id.NodeId;
import dev.waggle.model.id.ServiceId;
import dev.waggle.model.net.OverlayLabels;
import dev.waggle.model.spec.network.PortProtocol;
import dev.waggle.protocol.network.MemberRow;
import dev.waggle.protocol.network.MemberRow.TrafficState;
import dev.waggle.protocol.network.MeshPort;
import dev.waggle.protocol.network.NetworkRow;
import dev.waggle.protocol.network.NetworkRowBuilder;
import dev.waggle.protocol.network.NetworkTable;
import dev.waggle.protocol.network.NodeRow;
import dev.waggle.protocol.network.NodeRowBuilder;
import dev.waggle.protocol.network.ServiceRow;
import java.time.Instant;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.function.UnaryOperator;
import java.util.stream.Stream;

/** The network table of a small swarm of three machines, 10.71.0.1 to 10.71.0.3. */
public final class Shop {
  public static final ClusterId SWARM = new ClusterId(id("swarm"));
  public static final NetworkRow INGRESS = network("ingress", 0).withIngress(true);
  public static final NetworkRow FRONT =
      network("front", 1)
          .withAttachable(true)
          .withSlices(Map.of(node(3).value(), "10.200.1.248/29"));
  public static final NetworkRow BACK = network("back", 2).withInternal(true);
  public static final NetworkRow SECRET = network("secret", 3).withEncrypted(true).withMtu(1390);

  private static final List<MeshPort> WEB =
      List.of(new MeshPort(PortProtocol.TCP, 8080, 80), new MeshPort(PortProtocol.UDP, 8080, 80));

  private static final ServiceRow SHOP_WEB = service("shop_web", 2, WEB, INGRESS, FRONT);
  private static final ServiceRow SHOP_DB = service("shop_db", 3, List.of(), FRONT, BACK, SECRET);
  private static final ServiceRow BLOG_DB = service("blog_db", 4, List.of(), FRONT, SECRET);
  private static final ServiceRow VPN =
      service("blog_vpn", 5, List.of(new MeshPort(PortProtocol.TCP, 8081, 80)), INGRESS)
          .withKeepsClientAddress(false);
  private static final ServiceRow IDLE =
      service("shop_idle", 6, List.of(new MeshPort(PortProtocol.TCP, 8082, 80)), INGRESS, FRONT);
  private static final ServiceRow VAULT =
      service("shop_vault", 7, List.of())
          .withNetworks(
              List.of(
                  new ServiceRow.Presence(
                      BACK.id(), Optional.empty(), List.of("vault", "Bank.example"))));

  public static final NetworkTable TABLE =
      NetworkTable.EMPTY.apply(
          new NetworkTable(
              List.of(machine(1), machine(2), machine(3)),
              List.of(INGRESS, FRONT, BACK, SECRET),
              List.of(SHOP_WEB, SHOP_DB, BLOG_DB, VPN, IDLE, VAULT),
              List.of(
                  task("web1", SHOP_WEB, 1, 11),
                  task("web2", SHOP_WEB, 2, 12),
                  task("shopdb", SHOP_DB, 1, 13),
                  task("blogdb", BLOG_DB, 3, 14),
                  task("vpn1", VPN, 2, 15),
                  task("vault1", VAULT, 2, 16))),
          List.of());

  private Shop() {}

  /** Derives an id from a name. */
  public static String id(String name) {
    return (name.replace("_", "") + "0".repeat(25)).substring(0, 25);
  }

  public static NodeId node(int machine) {
    return new NodeId(id("node" + machine));
  }

  public static DesiredNetworks desired(int machine, NetworkTable table) {
    return new DesiredNetworks(SWARM, node(machine), table);
  }

  public static MemberRow member(NetworkTable table, String name) {
    return table.members().stream()
        .filter(row -> row.id().equals(id(name)))
        .findFirst()
        .orElseThrow();
  }

  /** The table with one member changed. */
  public static NetworkTable with(
      NetworkTable table, String name, UnaryOperator<MemberRow> change) {
    return table.apply(
        NetworkTable.EMPTY.withMembers(List.of(change.apply(member(table, name)))), List.of());
  }

  public static NetworkTable with(String name, TrafficState trafficState) {
    return with(TABLE, name, row -> row.withTrafficState(trafficState));
  }

  /** The table in which shop_web has a starting task at that address of FRONT. */
  public static NetworkTable withStarting(NetworkTable table, String ip) {
    ServiceRow.Presence front = SHOP_WEB.networks().get(1);
    ServiceRow web =
        SHOP_WEB.withNetworks(
            List.of(
                SHOP_WEB.networks().get(0),
                new ServiceRow.Presence(FRONT.id(), front.vip(), front.aliases(), List.of(ip))));
    return table.apply(NetworkTable.EMPTY.withServices(List.of(web)), List.of());
  }

  public static NetworkTable with(NodeRow... nodes) {
    return TABLE.apply(NetworkTable.EMPTY.withNodes(List.of(nodes)), List.of());
  }

  /** The table with {@code count} more services, each with a port from 20000 on, served by web1. */
  public static NetworkTable withServices(int count) {
    List<ServiceRow> services = new ArrayList<>();
    List<MemberRow> tasks = new ArrayList<>();
    for (int i = 0; i < count; i++) {
      List<MeshPort> port = List.of(new MeshPort(PortProtocol.TCP, 20_000 + i, 80));
      services.add(service("many_" + i + "x", 2, port, INGRESS));
      tasks.add(task("many" + i + "x", services.get(i), 1, 11));
    }
    return TABLE.apply(NetworkTable.EMPTY.withServices(services).withMembers(tasks), List.of());
  }

  /**
   * The table after ingress was enlarged. The third machine has its address on the extension, and
   * so have the tasks web3 there and vpn2 on the second machine, which replace web2 and vpn1.
   */
  public static NetworkTable enlarged() {
    NetworkRow more =
        network("more", 4)
            .withIngress(true)
            .withDescription(
                Optional.of(
                    new NetworkRow.Description(
                        Instant.EPOCH,
                        Optional.empty(),
                        Map.of(),
                        Map.of(OverlayLabels.EXTENSION, "true"))));
    MemberRow.Address front = MemberRow.Address.of(FRONT.id(), "10.200.1.17");
    return with("web2", TrafficState.LEAVING)
        .apply(
            new NetworkTable(
                List.of(machine(3).withIngressAddress(Optional.of("10.200.4.253"))),
                List.of(more),
                List.of(),
                List.of(
                    member(TABLE, "vpn1").withTrafficState(TrafficState.LEAVING),
                    task("web3", SHOP_WEB, 3, 17)
                        .withAddresses(
                            List.of(MemberRow.Address.of(more.id(), "10.200.4.17"), front)),
                    task("vpn2", VPN, 2, 18)
                        .withAddresses(List.of(MemberRow.Address.of(more.id(), "10.200.4.18"))))),
            List.of());
  }

  /** The table with all its ports moved to that address. */
  public static NetworkTable onLoopback(NetworkTable table, String address) {
    return table.withServices(
        table.services().stream()
            .map(row ->
                row.withPorts(List.of())
                    .withLoopbackPorts(
                        row.ports().stream()
                            .map(port -> new ServiceRow.LoopbackPort(address, port))
                            .toList()))
            .toList());
  }

  public static NodeRow machine(int number) {
    return NodeRowBuilder.builder()
        .id(node(number))
        .hostname("host" + number)
        .number(number)
        .address("10.71.0." + number)
        .otherAddresses(List.of("10.71.0.10" + number))
        .ingressAddress(Optional.of("10.200.0.25" + number))
        .probe(Optional.of("10.71.0." + number + ":9"))
        .reachable(true)
        .broken(List.of())
        .build();
  }

  private static NetworkRow network(String name, int third) {
    return NetworkRowBuilder.builder()
        .id(new NetworkId(id(name)))
        .name(name)
        .vni(4096 + third)
        .port(4789)
        .subnet("10.200." + third + ".0/24")
        .gateway("10.200." + third + ".1")
        .mtu(1450)
        .slices(Map.of())
        .build();
  }

  private static ServiceRow service(
      String name, int last, List<MeshPort> ports, NetworkRow... networks) {
    String[] parts = name.split("_");
    return new ServiceRow(
        new ServiceId(id("s" + name)),
        name,
        Optional.of(parts[0]),
        true,
        Stream.of(networks)
            .map(network ->
                new ServiceRow.Presence(
                    network.id(), Optional.of(address(network.id(), last)), List.of(parts[1])))
            .toList(),
        ports,
        List.of());
  }

  private static MemberRow task(String name, ServiceRow service, int machine, int last) {
    return new MemberRow(
        id(name),
        Optional.of(service.id()),
        node(machine),
        TrafficState.SERVING,
        service.networks().stream()
            .map(on -> MemberRow.Address.of(on.network(), address(on.network(), last)))
            .toList(),
        List.of(name),
        List.of("10.71.0.9"),
        service.ports());
  }

  private static String address(NetworkId network, int last) {
    return "10.200."
        + Stream.of(INGRESS, FRONT, BACK, SECRET).map(NetworkRow::id).toList().indexOf(network)
        + "."
        + last;
  }
}

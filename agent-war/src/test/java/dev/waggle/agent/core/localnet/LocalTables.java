package dev.waggle.agent.core.localnet;

import dev.waggle.agent.core.TestTasks;
import dev.waggle.agent.core.network.DesiredNetworks;
import dev.waggle.model.id.NetworkId;
import dev.waggle.model.id.NodeId;
import dev.waggle.model.id.ServiceId;
import dev.waggle.protocol.network.MemberRow;
import dev.waggle.protocol.network.MeshPort;
import dev.waggle.protocol.network.NetworkRow;
import dev.waggle.protocol.network.NetworkTable;
import dev.waggle.protocol.network.NodeRow;
import dev.waggle.protocol.network.ServiceRow;
import java.util.List;
import java.util.Map;
import java.util.Optional;

/** Rows of a swarm whose nodes share one machine. Network N has the subnet 10.9.N.0/24. */
public final class LocalTables {
  public static final NodeId MATE = new NodeId("m".repeat(25));
  public static final ServiceId WEB = new ServiceId("v".repeat(25));
  public static final NetworkRow INGRESS = network(0, "ingress").withIngress(true);
  public static final NetworkRow APP = network(1, "app");

  private LocalTables() {}

  public static NetworkRow network(int number, String name) {
    String net = "10.9." + number;
    NetworkId id = new NetworkId("%03d".formatted(number) + "w".repeat(22));
    return new NetworkRow(
        id,
        name,
        4096 + number,
        4789,
        net + ".0/24",
        net + ".1",
        1450,
        false,
        false,
        false,
        false,
        Map.of(),
        Optional.empty(),
        Optional.empty(),
        false,
        Optional.empty());
  }

  public static NodeRow node(NodeId id, String address) {
    return new NodeRow(
        id,
        "at-" + address,
        1,
        address,
        Optional.empty(),
        Optional.empty(),
        Optional.empty(),
        true,
        List.of(),
        false,
        List.of());
  }

  public static DesiredNetworks desired(NetworkRow... networks) {
    List<NodeRow> nodes = List.of(node(MATE, "10.8.0.1"), node(TestTasks.NODE, "10.8.0.1"));
    return desired(NetworkTable.EMPTY.withNodes(nodes).withNetworks(List.of(networks)));
  }

  public static DesiredNetworks desired(NetworkTable table) {
    return new DesiredNetworks(TestTasks.SWARM, TestTasks.NODE, table);
  }

  /** The service {@code web}, also called {@code www}, on {@link #INGRESS} and {@link #APP}. */
  public static DesiredNetworks web(List<MeshPort> ports, MemberRow... members) {
    List<ServiceRow.Presence> networks =
        List.of(
            new ServiceRow.Presence(INGRESS.id(), Optional.empty(), List.of()),
            new ServiceRow.Presence(APP.id(), Optional.empty(), List.of("www")));
    ServiceRow web = new ServiceRow(WEB, "web", Optional.empty(), true, networks, ports, List.of());
    return desired(
        desired(INGRESS, APP).table().withServices(List.of(web)).withMembers(List.of(members)));
  }

  /** A task of {@code web} on this node, whose addresses end in its number. */
  public static MemberRow member(
      int number, MemberRow.TrafficState trafficState, MeshPort... ports) {
    return new MemberRow(
        TestTasks.id(number).value(),
        Optional.of(WEB),
        TestTasks.NODE,
        trafficState,
        List.of(
            MemberRow.Address.of(INGRESS.id(), "10.9.0." + number),
            MemberRow.Address.of(APP.id(), "10.9.1." + number)),
        List.of(),
        List.of(),
        List.of(ports));
  }
}

package dev.waggle.agent.core.mesh;

import static org.assertj.core.api.Assertions.assertThat;

import dev.waggle.agent.core.network.Audit;
import dev.waggle.agent.core.network.HostAddresses;
import dev.waggle.agent.core.network.Shop;
import dev.waggle.model.net.Subnet;
import dev.waggle.model.spec.network.PortProtocol;
import dev.waggle.protocol.network.MemberRow;
import dev.waggle.protocol.network.MemberRow.TrafficState;
import dev.waggle.protocol.network.MeshPort;
import dev.waggle.protocol.network.NetworkTable;
import dev.waggle.protocol.network.ServiceRow;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;

/** Tests how the first machine reacts to changed or unusual network tables. */
class MeshChangesTest {
  private static MeshPlan plan(NetworkTable table) {
    return MeshPlan.of(Shop.desired(1, table));
  }

  private static RuleTable rules(NetworkTable table) {
    return PlainRules.of(plan(table), PlainRules.host(true, true, Audit.CLEAN)).getFirst();
  }

  private static DeviceChanges changes(NetworkTable after) {
    return new DeviceChanges(
        MeshDevices.of(plan(Shop.TABLE), true, Optional.empty()),
        MeshDevices.of(plan(after), true, Optional.empty()));
  }

  private static NetworkTable withStandalone(int machine, String ip) {
    MemberRow standalone =
        new MemberRow(
            "guest",
            Optional.empty(),
            Shop.node(machine),
            TrafficState.SERVING,
            List.of(MemberRow.Address.of(Shop.FRONT.id(), ip)),
            List.of("guest"),
            List.of("192.0.2.53"),
            List.of());
    return Shop.TABLE.apply(NetworkTable.EMPTY.withMembers(List.of(standalone)), List.of());
  }

  @Test
  void a_task_that_goes_touches_its_own_entries_and_its_services_chains_only() {
    NetworkTable after = Shop.TABLE.apply(NetworkTable.EMPTY, List.of(Shop.id("web2")));

    assertThat(
            rules(after)
                .updateScript(rules(Shop.TABLE))
                .lines()
                .filter(line -> line.startsWith("flush"))
                .map(line -> line.replaceFirst(".* ", "")))
        .containsOnly("v-10.200.1.2", "p-tcp-8080", "p-udp-8080");
    assertThat(changes(after).ip())
        .containsOnly(
            "neigh del 10.200.0.12 dev wx-ingress00000",
            "neigh del 10.200.1.12 dev wx-front0000000");
  }

  @Test
  void a_device_of_0_1_has_no_alias_and_is_replaced_with_all_its_entries() {
    String name = "wx-front0000000";
    MeshDevices wanted = MeshDevices.of(plan(Shop.TABLE), true, Optional.empty());
    Map<String, MeshDevices.Vxlan> vxlans = new HashMap<>(wanted.vxlans());
    vxlans.compute(
        name, (_, one) -> new MeshDevices.Vxlan(Optional.empty(), one.mtu(), one.bridge()));
    MeshDevices found =
        new MeshDevices(
            wanted.bridges(), vxlans, wanted.arp(), wanted.fdb(), wanted.returnBridge());
    DeviceChanges first = new DeviceChanges(MeshDevices.NOTHING, wanted);

    DeviceChanges changes = new DeviceChanges(found, wanted);

    assertThat(changes.ip())
        .startsWith("link del " + name)
        .containsAll(first.ip().stream().filter(step -> step.contains(name)).toList());
    assertThat(changes.bridge())
        .containsAll(first.bridge().stream().filter(step -> step.contains(name)).toList());
  }

  @Test
  void an_uplink_that_the_engine_has_as_a_network_is_not_taken_for_its_containers() {
    Audit audit = Audit.CLEAN.with(List.of(), List.of("br0", "shop0"));
    HostAddresses host =
        new HostAddresses(
            List.of(),
            List.of(new HostAddresses.Routed("br0", Subnet.of("10.71.0.0/24"))),
            List.of());
    assertThat(
            PlainRules.of(
                    plan(Shop.TABLE),
                    new MeshRules.Host(
                        true, true, audit, host, Optional.empty(), false, false, Set.of()))
                .getFirst()
                .rewriteScript(RuleTable.KernelTable.NOTHING))
        .contains("engine { \"docker0\", \"shop0\" }");
  }

  @Test
  void no_service_has_a_map_of_its_own() {
    String rules = rules(Shop.TABLE).rewriteScript(RuleTable.KernelTable.NOTHING);
    assertThat(rules.lines().filter(line -> line.matches("add rule ip waggle [vp]-.*")))
        .hasSizeGreaterThan(4)
        .noneMatch(rule -> rule.contains("{"));
  }

  @Test
  void a_container_whose_mac_address_is_known_gets_its_frames_without_a_hop() {
    Audit audit =
        new Audit(Map.of("10.200.1.11", "6a:01:02:03:04:05"), List.of(), List.of(), List.of());
    String rules =
        PlainRules.of(plan(Shop.TABLE), PlainRules.host(true, true, audit))
            .get(MeshRules.FAMILIES.indexOf("bridge"))
            .rewriteScript(RuleTable.KernelTable.NOTHING);
    assertThat(rules)
        .contains("02:42:0a:c8:00:0b : 02:42:0a:c8:00:0b", "02:42:0a:c8:01:0b : 6a:01:02:03:04:05");
  }

  @Test
  void an_older_table_of_the_same_size_is_told_from_the_present_one() {
    assertThat(rules(Shop.with("web1", TrafficState.LEAVING)).expectedCounts())
        .isNotEqualTo(rules(Shop.with("web2", TrafficState.LEAVING)).expectedCounts());
  }

  @Test
  void a_node_with_a_smaller_mtu_shortens_new_connections_and_cuts_no_open_one() {
    NetworkTable after =
        Shop.TABLE.apply(
            NetworkTable.EMPTY.withNetworks(List.of(Shop.FRONT.withMtu(1370))), List.of());

    assertThat(changes(after).ip()).isEmpty();
    assertThat(rules(after).updateScript(rules(Shop.TABLE)))
        .containsPattern("wb-front.*maxseg size set 1330");
  }

  @Test
  void the_ports_of_the_mesh_itself_are_not_published() {
    ServiceRow greedy =
        Shop.TABLE
            .services()
            .getFirst()
            .withPorts(
                Stream.of(4789, 4790, 51871, 70000, 53)
                    .map(port -> new MeshPort(PortProtocol.UDP, port, 80))
                    .toList());

    MeshPlan plan = plan(Shop.TABLE.withServices(List.of(greedy)));

    assertThat(plan.published()).map(one -> one.port().number()).containsOnly(53);
    assertThat(plan.troubles())
        .hasSize(3)
        .allMatch(line -> line.contains("is used by overlay networks"));
  }

  @Test
  void a_standalone_container_may_choose_any_address_but_one_of_another_machines_slice() {
    assertThat(changes(withStandalone(2, "10.200.1.99")).bridge())
        .singleElement()
        .asString()
        .contains("dst 10.71.0.2 ");
    assertThat(changes(withStandalone(2, "10.200.1.250")).bridge()).isEmpty();
    assertThat(plan(withStandalone(1, "10.200.1.250")).troubles())
        .singleElement()
        .asString()
        .contains("10.200.1.248/29", "--ip");
  }

  @Test
  void connections_to_a_task_are_kept_while_it_stops() {
    MeshPlan before = plan(Shop.TABLE);

    assertThat(new TcpFlows(before, plan(Shop.with("web1", TrafficState.LEAVING))).mayHaveStale())
        .isFalse();
    assertThat(new TcpFlows(before, plan(Shop.with("web2", TrafficState.LEAVING))).mayHaveStale())
        .isFalse();
  }

  @Test
  void balanced_connections_to_an_ended_task_of_another_machine_are_stranded() {
    NetworkTable ended =
        Shop.TABLE.apply(NetworkTable.EMPTY, List.of(Shop.id("web1"), Shop.id("web2")));
    TcpFlows flows = new TcpFlows(plan(Shop.TABLE), plan(ended));

    assertThat(
            List.of(
                new Flow("10.71.0.1", 8080, "10.200.0.12"),
                new Flow("10.200.1.2", 80, "10.200.1.12")))
        .allMatch(flow -> flows.isStale(flow, "10.71.0.1"::equals));
    assertThat(
            List.of(
                new Flow("10.71.0.1", 8080, "10.200.0.11"), // local, and may still be stopping
                new Flow("10.71.0.1", 8080, "10.200.0.13"),
                new Flow("10.71.0.1", 2222, "10.200.0.12"),
                new Flow("192.0.2.1", 8080, "10.200.0.12")))
        .noneMatch(flow -> flows.isStale(flow, "10.71.0.1"::equals));
  }

  @Test
  void a_direct_connection_is_orphaned_only_if_its_peer_has_ended_on_another_machine() {
    NetworkTable ended =
        Shop.TABLE.apply(NetworkTable.EMPTY, List.of(Shop.id("web1"), Shop.id("web2")));
    TcpFlows flows = new TcpFlows(plan(Shop.TABLE), plan(ended));

    assertThat(List.of("10.200.1.11", "10.200.1.12", "10.200.1.14", "2001:db8::12"))
        .filteredOn(peer -> flows.isOrphaned("10.200.1.13", peer))
        .containsOnly("10.200.1.12");
    // From outside the overlay, that address is a computer of the LAN.
    assertThat(List.of("172.17.0.2", "10.200.2.13", "2001:db8::13"))
        .noneMatch(own -> flows.isOrphaned(own, "10.200.1.12"));
  }

  @Test
  void flows_to_the_same_port_of_another_host_are_left_alone() {
    UdpFlows before = new UdpFlows(plan(Shop.TABLE));
    UdpFlows now = new UdpFlows(plan(Shop.with("web2", TrafficState.LEAVING)));
    Flow stranded = new Flow("10.71.0.1", 8080, "10.200.0.12");

    assertThat(
            List.of(
                stranded,
                new Flow("10.71.0.1", 8080, "10.200.0.11"),
                new Flow("192.0.2.1", 8080, "192.0.2.1")))
        .filteredOn(flow -> now.isStale(flow, before, "10.71.0.1"::equals))
        .containsOnly(stranded);
  }

  @Test
  void connections_through_a_loopback_port_are_stranded_too() {
    NetworkTable table = Shop.onLoopback(Shop.TABLE, "127.0.0.2");
    TcpFlows flows =
        new TcpFlows(plan(table), plan(table.apply(NetworkTable.EMPTY, List.of(Shop.id("web2")))));

    assertThat(List.of("127.0.0.2", "10.71.0.1"))
        .filteredOn(ip -> flows.isStale(new Flow(ip, 8080, "10.200.0.12"), _ -> true))
        .containsOnly("127.0.0.2");
  }

  @Test
  void a_udp_port_that_moves_to_loopback_drops_its_outside_senders() {
    assertThat(staleOnLoopback(Shop.TABLE, Shop.TABLE)).containsOnly("10.71.0.1");
  }

  @Test
  void a_udp_port_on_loopback_leaves_the_other_addresses_to_the_host() {
    assertThat(
            staleOnLoopback(
                Shop.onLoopback(Shop.TABLE, "127.0.0.1"), Shop.with("web2", TrafficState.LEAVING)))
        .containsOnly("127.0.0.1");
  }

  private static Stream<String> staleOnLoopback(NetworkTable old, NetworkTable next) {
    UdpFlows before = new UdpFlows(plan(old));
    UdpFlows now = new UdpFlows(plan(Shop.onLoopback(next, "127.0.0.1")));
    assertThat(now.mayHaveStale(before)).isTrue();
    return Stream.of("127.0.0.1", "10.71.0.1")
        .filter(ip -> now.isStale(new Flow(ip, 8080, "10.200.0.12"), before, _ -> true));
  }
}

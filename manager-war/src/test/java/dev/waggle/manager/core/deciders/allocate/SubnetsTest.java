package dev.waggle.manager.core.deciders.allocate;

import static dev.waggle.testing.NetworkFixtures.addresses;
import static dev.waggle.testing.NetworkFixtures.attachable;
import static dev.waggle.testing.NetworkFixtures.on;
import static dev.waggle.testing.NetworkFixtures.overlay;
import static dev.waggle.testing.NetworkFixtures.publishing;
import static dev.waggle.testing.NetworkFixtures.report;
import static dev.waggle.testing.NetworkFixtures.withOptions;
import static org.assertj.core.api.Assertions.assertThat;

import dev.waggle.json.EngineJson;
import dev.waggle.manager.core.Clusters;
import dev.waggle.manager.core.NetworkedSwarm;
import dev.waggle.manager.core.commands.node.NodeCommands;
import dev.waggle.manager.core.commands.service.ServiceCommands;
import dev.waggle.manager.core.membership.cluster.NewCluster;
import dev.waggle.manager.core.state.AllocatedNumber;
import dev.waggle.manager.core.state.Overlay;
import dev.waggle.model.id.NetworkId;
import dev.waggle.model.meta.Extra;
import dev.waggle.model.object.NetworkAttachment;
import dev.waggle.model.object.Task;
import dev.waggle.model.spec.Driver;
import dev.waggle.model.spec.Role;
import dev.waggle.model.spec.network.IpamConfig;
import dev.waggle.protocol.network.NetworkRow;
import dev.waggle.protocol.network.NetworkTable;
import dev.waggle.testing.NetworkFixtures;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import org.junit.jupiter.api.Test;

/** Tests the allocation of subnets and addresses to networks and nodes. */
class SubnetsTest {
  private NetworkedSwarm swarm = new NetworkedSwarm().with("n1");

  private String subnet(String network) {
    return Overlay.of(swarm.network(network)).orElseThrow().subnet().toString();
  }

  private String err(String service) {
    return swarm.tasks(service).getFirst().status().err().orElse("");
  }

  private void uses(String... subnets) {
    swarm.reports("n1", report -> report.withUsed(List.of(subnets)));
  }

  private NetworkRow row(String network) {
    return swarm.agent("n1").table.networks().stream()
        .filter(row -> row.name().equals(network))
        .findFirst()
        .orElseThrow();
  }

  @Test
  void ingress_looks_as_docker_shows_it() {
    assertThat(EngineJson.api().toJson(swarm.network("ingress")))
        .contains(
            """
            "Spec":{"Name":"ingress","Labels":{},"DriverConfiguration":{},"Ingress":true,\
            "IPAMOptions":{"Driver":{}},"Scope":"swarm"},"DriverState":{"Name":"overlay",\
            "Options":{"com.docker.network.driver.overlay.vxlanid_list":"4096"}},"IPAMOptions":\
            {"Driver":{"Name":"default"},"Configs":[{"Subnet":"10.0.0.0/24","Gateway":"10.0.0.1"}]}\
            """);
  }

  @Test
  void the_pools_and_the_port_of_init_hold_but_for_the_tunnel_s_addresses() {
    swarm =
        new NetworkedSwarm(
                new NewCluster.Addresses(
                    Optional.of(List.of("198.18.0.0/15", "172.30.0.0/16")), 16, 7_789),
                1)
            .with("n1");
    swarm.create(overlay("a"));
    swarm.create(overlay("b"));
    swarm.create(on("web", 1, "b"));
    assertThat(List.of(subnet("ingress"), subnet("a")))
        .containsExactly("198.18.0.0/16", "172.30.0.0/16");
    assertThat(row("ingress").port()).isEqualTo(7_789);
    assertThat(err("web")).startsWith("network b: ").contains("address pools");

    swarm.removeNetwork("a");
    assertThat(addresses(swarm.tasks("web").getFirst())).containsExactly("172.30.0.3/16");
  }

  @Test
  void range_gateway_and_vni_of_the_user_hold() {
    NetworkId id =
        swarm.create(
            overlay(
                "app",
                new IpamConfig(
                    Optional.of("10.77.0.0/24"),
                    Optional.of("10.77.0.128/25"),
                    Optional.of("10.77.0.9"),
                    Extra.NONE)));
    swarm.create(withOptions("named", Map.of(Overlay.VNI, "4098")));
    swarm.create(overlay("next"));
    swarm.create(on("web", 1, "app", "named", "next"));
    assertThat(swarm.service("web").endpoint().vipOn(id)).contains("10.77.0.128/24");
    assertThat(row("app").gateway()).isEqualTo("10.77.0.9");
    assertThat(List.of(row("named").vni(), row("next").vni())).containsExactly(4_098, 4_099);
  }

  @Test
  void a_freed_subnet_rests_for_a_minute() {
    swarm.create(overlay("a"));
    swarm.removeNetwork("a");
    swarm.create(overlay("b"));
    swarm.pass(60);
    swarm.create(overlay("c"));
    assertThat(List.of(subnet("b"), subnet("c"))).containsExactly("10.0.2.0/24", "10.0.1.0/24");
  }

  @Test
  void an_idle_network_moves_out_of_a_host_s_way_with_all_that_waits_on_it() {
    swarm = new NetworkedSwarm();
    swarm.create(publishing(on("web", 1), 80, 80));
    swarm.join(
        "n1",
        Role.MANAGER,
        Optional.of(report("n1").withUsed(List.of("10.0.0.0/16", "0.0.0.0/1"))));

    NetworkTable first = swarm.agent("n1").tableMessages.getFirst().put();
    assertThat(first.nodes().getFirst().ingressAddress()).contains("10.1.0.2");
    assertThat(first.services().getFirst().networks().getFirst().vip()).contains("10.1.0.3");
    assertThat(first.members().getFirst().addresses().getFirst().ip()).isEqualTo("10.1.0.4");
  }

  @Test
  void a_network_in_use_stays_and_the_host_that_has_its_subnet_takes_no_task_on_it() {
    swarm.create(publishing(on("web", 1), 80, 80));
    swarm.join("n2", Role.WORKER, Optional.of(report("n2").withUsed(List.of("10.0.0.0/24"))));

    assertThat(subnet("ingress")).isEqualTo("10.0.0.0/24");
    swarm.done(swarm.updateTo(publishing(on("web", 2), 80, 80)));
    assertThat(swarm.tasks("web"))
        .map(task -> task.nodeId().orElseThrow())
        .containsOnly(Clusters.nodeId("n1"));
  }

  @Test
  void a_named_subnet_never_moves_and_the_task_says_what_is_in_its_way() {
    swarm.create(overlay("app", "10.5.0.0/24"));
    uses("10.5.0.0/16");
    swarm.create(on("web", 1, "app"));
    assertThat(err("web"))
        .isEqualTo(
            "network app: 10.5.0.0/24 is this node's own network (n1): no suitable node (subnet in use on 1 node)");

    uses();
    assertThat(err("web")).isEmpty();
  }

  @Test
  void a_named_subnet_may_overlap_one_that_the_host_can_share() {
    List<String> office = List.of("10.5.0.0/16");
    uses("10.5.0.0/16");
    swarm.join("n2", Role.WORKER, Optional.of(report("n2").withUsed(office).withShared(office)));
    swarm.create(overlay("app", "10.5.0.0/24"));

    swarm.create(on("web", 1, "app"));

    assertThat(swarm.tasks("web"))
        .map(task -> task.nodeId().orElseThrow())
        .containsOnly(Clusters.nodeId("n2"));
  }

  @Test
  void a_removed_network_lasts_until_its_tasks_have_ended() {
    NetworkId old = swarm.create(attachable(overlay("app", "10.5.0.0/24")));
    swarm.create(on("web", 1, "app"));
    NetworkRow before = row("app");
    swarm.done(ServiceCommands.remove("web"));
    swarm.removeNetwork("app");
    swarm.create(overlay("app", "10.5.0.0/24"));
    swarm.create(on("web", 1, "app"));
    swarm.newLeader();
    swarm.sendHeartbeats();
    assertThat(row("app")).isEqualTo(before);
    assertThat(err("web")).contains("overlaps 10.5.0.0/24");

    swarm.work();
    assertThat(row("app").id()).isNotEqualTo(old);
  }

  @Test
  void a_dead_node_holds_the_vni_of_a_removed_network_but_not_its_subnet() {
    swarm.with("n2").create(overlay("app", "10.5.0.0/24"));
    swarm.create(on("web", 2, "app"));
    int vni = row("app").vni();
    swarm.agent("n2").runs = false;
    swarm.done(ServiceCommands.remove("web"));
    swarm.removeNetwork("app");
    swarm.work();
    swarm.create(overlay("app", "10.5.0.0/24"));
    swarm.create(on("web", 1, "app"));
    assertThat(err("web")).contains("overlaps");

    swarm.pass(40);
    assertThat(swarm.tasks("web").getFirst().nodeId()).isPresent();
    assertThat(swarm.state().allocations().isHeld(AllocatedNumber.VNIS, vni)).isTrue();
  }

  @Test
  void a_slice_has_no_address_that_a_user_gave_a_standalone_container() {
    NetworkId ov = swarm.create(attachable(overlay("ov", "10.5.0.0/24")));
    swarm.reports(
        "n1",
        report ->
            report.withStandaloneContainers(
                List.of(NetworkFixtures.standalone(1, ov, "10.5.0.187"))));
    swarm.with("n2");
    assertThat(row("ov").slices()).containsEntry(Clusters.id("n2"), "10.5.0.176/29");
  }

  @Test
  void churn_leaves_slices_for_late_nodes_and_one_that_gets_none_says_so() {
    swarm.create(attachable(overlay("ov", "10.5.0.0/27")));
    for (int i = 0; i < 10; i++) {
      swarm.create(on("web", 1, "ov"));
      swarm.done(ServiceCommands.remove("web"));
      swarm.work();
      swarm.sendHeartbeats();
    }
    swarm.create(on("web", 12, "ov"));
    swarm.with("n2", "n3");
    assertThat(row("ov").slices().values()).containsExactly("10.5.0.24/29", "10.5.0.16/29");
    assertThat(swarm.remark("n3")).startsWith("network ov: no address range is left");

    swarm.done(NodeCommands.remove("n2", true));
    assertThat(row("ov").slices()).containsEntry(Clusters.id("n3"), "10.5.0.16/29");
  }

  @Test
  void an_encrypted_network_needs_a_tunnel_and_leaves_room_for_it() {
    swarm.create(withOptions("secret", Map.of("encrypted", "")));
    swarm.create(attachable(withOptions("own", Map.of("com.docker.network.driver.mtu", "1200"))));
    swarm.create(on("web", 1, "secret"));
    assertThat(err("web")).contains("no WireGuard");

    swarm.reports("n1", report -> report.withTunnelKey(Optional.of("k".repeat(43) + "=")));
    swarm.join("n2", Role.WORKER, Optional.of(report("n2").withMtu(1_400)));
    assertThat(swarm.agent("n1").table.networks())
        .map(NetworkRow::mtu)
        .containsExactly(1_350, 1_290, 1_150);
    assertThat(subnet("own")).isEqualTo("10.0.4.0/22");
  }

  @Test
  void the_mtu_option_is_that_of_the_links_as_in_docker() {
    swarm.create(attachable(withOptions("cloud", Map.of(Overlay.MTU, "1450"))));
    swarm.create(attachable(withOptions("secret", Map.of(Overlay.MTU, "1450", "encrypted", ""))));
    swarm.create(attachable(withOptions("least", Map.of(Overlay.MTU, "68"))));
    assertThat(row("cloud").mtu()).isEqualTo(1_400);
    assertThat(row("secret").mtu()).isEqualTo(1_340);
    assertThat(row("least").mtu()).isEqualTo(68);
  }

  @Test
  void a_network_of_a_local_driver_has_no_addresses() {
    swarm.create(
        overlay("lan")
            .withDriverConfiguration(
                Optional.of(new Driver(Optional.of("macvlan"), Optional.empty(), Extra.NONE))));
    swarm.create(on("web", 1, "lan"));
    Task task = swarm.tasks("web").getFirst();
    assertThat(task.nodeId()).isPresent();
    assertThat(task.attachmentsOrEmpty())
        .map(NetworkAttachment::addresses)
        .containsExactly(List.of());
  }
}

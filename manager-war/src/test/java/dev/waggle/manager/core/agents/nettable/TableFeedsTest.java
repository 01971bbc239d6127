package dev.waggle.manager.core.agents.nettable;

import static dev.waggle.testing.NetworkFixtures.addresses;
import static dev.waggle.testing.NetworkFixtures.attachable;
import static dev.waggle.testing.NetworkFixtures.on;
import static dev.waggle.testing.NetworkFixtures.overlay;
import static dev.waggle.testing.NetworkFixtures.publishing;
import static dev.waggle.testing.NetworkFixtures.report;
import static dev.waggle.testing.NetworkFixtures.standalone;
import static org.assertj.core.api.Assertions.assertThat;

import dev.waggle.json.EngineJson;
import dev.waggle.manager.core.Clusters;
import dev.waggle.manager.core.NetworkedSwarm;
import dev.waggle.manager.core.commands.network.NetworkCommands;
import dev.waggle.manager.core.commands.service.ServiceCommands;
import dev.waggle.manager.core.state.lookup.StandaloneAttachments;
import dev.waggle.model.id.NetworkId;
import dev.waggle.model.meta.Extra;
import dev.waggle.model.object.Network;
import dev.waggle.model.object.Task;
import dev.waggle.model.spec.Driver;
import dev.waggle.model.spec.container.ContainerSpec;
import dev.waggle.model.spec.network.EndpointSpec;
import dev.waggle.model.spec.network.NetworkSpec;
import dev.waggle.model.spec.network.PortConfig;
import dev.waggle.model.spec.network.PortProtocol;
import dev.waggle.model.spec.service.ServiceSpec;
import dev.waggle.model.task.TaskState;
import dev.waggle.protocol.ManagerMessage;
import dev.waggle.protocol.ReportLimits;
import dev.waggle.protocol.network.MemberRow;
import dev.waggle.protocol.network.MemberRow.TrafficState;
import dev.waggle.protocol.network.MeshPort;
import dev.waggle.protocol.network.NetworkMode;
import dev.waggle.protocol.network.NetworkReport;
import dev.waggle.protocol.network.NetworkRow;
import dev.waggle.protocol.network.NetworkTable;
import dev.waggle.protocol.network.NodeRow;
import dev.waggle.protocol.network.ServiceRow;
import dev.waggle.testing.NetworkFixtures;
import java.util.Collections;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;

/** Tests the network tables sent to nodes, and the handling of their reports. */
class TableFeedsTest {
  private final NetworkedSwarm swarm = new NetworkedSwarm().with("n1", "n2", "n3");

  private NetworkTable table(String node) {
    return swarm.agent(node).table;
  }

  private TrafficState trafficState(String node) {
    return table(node).members().getFirst().trafficState();
  }

  private boolean isReachable() {
    return table("n1").nodes().get(2).reachable();
  }

  private void serve() {
    swarm.create(publishing(on("web", 1), 8080, 80));
    assertThat(trafficState("n2")).isEqualTo(TrafficState.NOT_YET_SERVING);
    swarm.work();
    swarm.sendHeartbeats();
    assertThat(trafficState("n2")).isEqualTo(TrafficState.SERVING);
  }

  @Test
  void a_node_has_the_networks_of_the_tasks_on_its_machine() {
    swarm.create(overlay("app"));
    swarm.create(on("web", 1, "app"));
    swarm.agent("n2").source = Optional.of("n1");
    swarm.agent("n2").close();
    swarm.reports("n2", report -> report.withAddress(report("n1").address()));
    assertThat(table("n2")).isEqualTo(table("n1"));
    assertThat(table("n2").services()).hasSize(1);
    assertThat(table("n3").networks()).map(NetworkRow::name).containsExactly("ingress");

    swarm.done(ServiceCommands.remove("web"));
    swarm.work();
    assertThat(table("n2")).isEqualTo(table("n3"));
  }

  @Test
  void a_row_has_what_a_worker_shows_of_its_network() {
    swarm.create(
        NetworkFixtures.attachable(NetworkFixtures.withOptions("app", Map.of("encrypted", "")))
            .withLabels(Optional.of(Map.of("team", "a"))));

    assertThat(table("n3").networks())
        .filteredOn(NetworkRow::attachable)
        .map(row -> row.description().orElseThrow())
        .singleElement()
        .matches(told -> told.labels().equals(Map.of("team", "a")))
        .matches(told -> told.options().containsKey("encrypted"));
  }

  @Test
  void tasks_beside_macvlan_see_the_nodes_address_since_their_default_route_leads_past_it() {
    swarm.create(local("lan", "macvlan"));
    swarm.create(local("own", "bridge"));
    swarm.create(publishing(on("tv", 1, "lan"), 8080, 80));
    swarm.create(publishing(on("web", 1, "own"), 8081, 80));

    assertThat(table("n3").services())
        .filteredOn(ServiceRow::keepsClientAddress)
        .map(ServiceRow::name)
        .containsExactly("web");
  }

  @Test
  void every_node_knows_an_attachable_macvlan_network_while_it_exists() {
    swarm.create(local("closed", "macvlan"));
    NetworkId lan = swarm.create(NetworkFixtures.attachable(local("lan", "macvlan")));
    assertThat(table("n3").localNetworks()).map(Network::name).containsExactly("lan");

    swarm.done(NetworkCommands.remove(lan.value()));
    assertThat(table("n3").localNetworks()).isEmpty();
  }

  private static NetworkSpec local(String name, String driver) {
    return overlay(name)
        .withDriverConfiguration(
            Optional.of(new Driver(Optional.of(driver), Optional.empty(), Extra.NONE)));
  }

  @Test
  void a_change_carries_its_own_rows_only_and_heartbeats_cause_none() {
    serve();
    swarm.pass(1);
    long index = swarm.state().appliedIndex();
    swarm.agent("n2").tableMessages.clear();
    swarm.pass(20);
    swarm.create(publishing(on("other", 0), 81, 80));

    assertThat(swarm.state().appliedIndex()).isEqualTo(index + 1);
    assertThat(swarm.agent("n2").tableMessages)
        .map(ManagerMessage.Networks::put)
        .containsExactly(NetworkTable.EMPTY.withServices(table("n2").services().subList(1, 2)));
  }

  @Test
  void a_service_costs_the_leader_little_more_beside_a_thousand_others() {
    String app = swarm.create(overlay("app", "10.8.0.0/16")).value();
    Runnable comesAndGoes =
        () -> {
          swarm.create(on("web", 0, app));
          swarm.done(ServiceCommands.remove("web"));
        };
    swarm.create(on("everywhere", 3, app));
    Stream.of("n1", "n2", "n3").forEach(node -> swarm.agent(node).keepsTable = false);
    comesAndGoes.run();
    long alone = swarm.costOf(comesAndGoes);
    swarm.doneAll(
        IntStream.range(0, 1_000)
            .mapToObj(i -> ServiceCommands.create(on("s" + i, 1, app), Optional.empty()))
            .toList());

    assertThat(swarm.costOf(comesAndGoes)).isLessThan(2 * alone);
  }

  @Test
  void a_failed_task_costs_the_leader_little_more_on_a_large_network() {
    swarm.create(overlay("app", "10.8.0.0/16"));
    swarm.create(on("beside", 1_000)); // assignment cost grows with a node's tasks
    long small = costOfAFailure("small", 10);

    assertThat(costOfAFailure("large", 1_000)).isLessThan(2 * small);
  }

  private long costOfAFailure(String service, int replicas) {
    swarm.create(on(service, replicas, "app"));
    Stream.of("n1", "n2", "n3").forEach(node -> swarm.agent(node).keepsTable = false);
    List<Task> tasks = swarm.tasks(service);
    swarm.observes(tasks.get(0), TaskState.FAILED);
    return swarm.costOf(() -> swarm.observes(tasks.get(1), TaskState.FAILED));
  }

  @Test
  void assignments_behind_a_large_table_may_be_late_but_not_for_ever() {
    String app = swarm.create(overlay("app", "10.8.0.0/16")).value();
    swarm.create(on("web", 1_000, app));
    swarm.agent("n2").sequence = 2;
    swarm.create(on("other", 3));
    swarm.agent("n2").tableMessages.clear();

    swarm.pass(10);
    assertThat(swarm.agent("n2").tableMessages).as("tables of new sessions").isEmpty();
    swarm.create(on("later", 1_000, app));
    swarm.pass(15);
    assertThat(swarm.agent("n2").tableMessages.stream().filter(table -> table.whole()).count())
        .as("a later table excuses nothing that was sent before it")
        .isPositive();
  }

  @Test
  void a_member_is_drained_when_the_last_node_has_applied_that_it_leaves() {
    serve();
    swarm.agent("n3").applies = false;
    swarm.done(ServiceCommands.remove("web"));
    swarm.sendHeartbeats();
    assertThat(trafficState("n1")).isEqualTo(TrafficState.LEAVING);

    swarm.agent("n3").applies = true;
    swarm.sendHeartbeats();
    assertThat(List.of(trafficState("n1"), trafficState("n2")))
        .containsExactly(TrafficState.DRAINED, TrafficState.LEAVING);
  }

  @Test
  void a_drain_waits_for_a_slow_node_until_that_node_is_suspect() {
    serve();
    swarm.agent("n3").applies = false;
    swarm.done(ServiceCommands.remove("web"));
    swarm.pass(13);
    assertThat(trafficState("n1")).isEqualTo(TrafficState.LEAVING);

    swarm.pass(4);
    assertThat(table("n1").nodes().get(2).suspect()).isTrue();
    assertThat(trafficState("n1")).isEqualTo(TrafficState.DRAINED);
  }

  @Test
  void a_drained_member_stays_so_on_its_node_when_its_row_changes() {
    serve();
    String member = table("n1").members().getFirst().id();
    swarm.reports("n1", said -> said.withStopping(List.of(member)));
    swarm.sendHeartbeats();
    swarm.agent("n1").tableMessages.clear();
    swarm.done(swarm.updateTo(publishing(on("web", 1), 8081, 80)));

    assertThat(
            swarm.agent("n1").tableMessages.stream()
                .flatMap(message -> message.put().members().stream()))
        .filteredOn(row -> row.id().equals(member))
        .map(MemberRow::trafficState)
        .containsExactly(TrafficState.DRAINED);
  }

  @Test
  void a_new_leader_sends_a_node_only_what_its_digest_lacks_however_old_its_table_is() {
    swarm.create(publishing(on("web", 40), 8080, 80));
    swarm.create(publishing(on("old", 2), 8081, 80));
    swarm.agent("n2").offers = true;
    swarm.agent("n2").runs = false;
    swarm.agent("n2").close();
    swarm.agent("n2").keepsTable = false;
    swarm.write(draft -> swarm.tasks("old").forEach(draft::remove));
    swarm.done(ServiceCommands.remove("old"));
    swarm.create(publishing(on("new", 0), 8082, 80));
    swarm.newLeader();
    swarm.agent("n2").tableMessages.clear();
    swarm.agent("n2").keepsTable = true;
    swarm.agent("n2").runs = true;
    swarm.sendHeartbeats();

    assertThat(swarm.agent("n2").tableMessages.getFirst().put().members()).hasSizeLessThan(10);
    assertThat(WholeTables.undrained(table("n2")))
        .isEqualTo(WholeTables.of(swarm.state(), Clusters.nodeId("n2")));
    assertThat(table("n2").services()).map(ServiceRow::name).containsOnly("web", "new");
  }

  @Test
  void a_new_leader_waits_for_the_other_nodes_before_it_drains_but_not_for_ever() {
    serve();
    swarm.agent("n3").runs = false;
    swarm.done(ServiceCommands.remove("web"));
    swarm.newLeader();
    swarm.pass(2);
    assertThat(trafficState("n1")).isEqualTo(TrafficState.LEAVING);

    swarm.pass(4);
    assertThat(trafficState("n1")).isEqualTo(TrafficState.DRAINED);
  }

  @Test
  void only_its_own_node_can_say_that_it_stops_a_task() {
    serve();
    List<String> task = List.of(table("n1").members().getFirst().id());
    swarm.reports("n2", report -> report.withStopping(task));
    assertThat(trafficState("n1")).isEqualTo(TrafficState.SERVING);

    swarm.reports("n1", report -> report.withStopping(task));
    assertThat(trafficState("n1")).isEqualTo(TrafficState.LEAVING);
    swarm.sendHeartbeats();
    assertThat(trafficState("n1")).isEqualTo(TrafficState.DRAINED);
  }

  @Test
  void a_node_is_unreachable_while_its_kernel_is_silent_and_not_while_its_process_is() {
    swarm.pass(1);
    swarm.agent("n3").runs = false;
    swarm.pass(10);
    swarm.newLeader();
    swarm.pass(10);
    assertThat(swarm.agent("n1").tableMessages)
        .flatMap(news -> news.put().nodes())
        .allMatch(NodeRow::reachable);

    swarm.agent("n3").kernelAnswers = false;
    swarm.pass(1);
    assertThat(isReachable()).isFalse();
    swarm.agent("n3").kernelAnswers = true;
    swarm.pass(1);
    assertThat(isReachable()).isTrue();
  }

  @Test
  void a_kernel_that_never_answered_says_nothing_by_its_silence() {
    swarm.agent("n3").kernelAnswers = false;
    swarm.agent("n3").runs = false;
    swarm.pass(10);
    assertThat(isReachable()).isTrue();
  }

  @Test
  void a_new_leader_knows_the_keys_and_standalone_containers_of_nodes_that_it_has_not_heard() {
    NetworkId ov = swarm.create(attachable(overlay("ov")));
    swarm.reports(
        "n3",
        report ->
            report
                .withTunnelKey(Optional.of("k".repeat(43) + "="))
                .withStandaloneContainers(List.of(standalone(1, ov, "10.0.7.232"))));
    NetworkTable before = table("n1");
    swarm.agent("n1").table = NetworkTable.EMPTY;
    swarm.agent("n3").runs = false;
    swarm.newLeader();
    swarm.sendHeartbeats();

    assertThat(table("n1")).isEqualTo(before);
    assertThat(before.members()).map(MemberRow::node).containsExactly(Clusters.nodeId("n3"));
    assertThat(StandaloneAttachments.on(swarm.state(), ov)).hasSize(1);
  }

  @Test
  void what_is_malformed_or_taken_does_not_get_into_the_table() {
    NetworkId ov = swarm.create(attachable(overlay("ov")));
    swarm.create(on("web", 0, "ov"));
    swarm.reports(
        "n3",
        report ->
            report
                .withAddress("fe80::3")
                .withTunnelKey(Optional.of("no key"))
                .withUsed(List.of("none"))
                .withOtherAddresses(
                    List.of(
                        "eth0",
                        "198.51.100.3",
                        "0.0.0.0",
                        "127.0.0.1",
                        "224.0.0.1",
                        "255.255.255.255"))
                .withStandaloneContainers(
                    List.of(
                        standalone(1, ov, "10.0.4.3").withNames(List.of("two words", "one")),
                        standalone(2, ov, "10.0.4.2"),
                        standalone(3, ov, "10.0.4.3"),
                        standalone(4, ov, "10.9.9.9"),
                        standalone(5, ov, "x"),
                        standalone(6, ov, "10.0.4.9").withId(ov.value()))));

    assertThat(table("n1").members()).flatMap(MemberRow::names).containsExactly("one");
    assertThat(table("n1").nodes().get(2))
        .extracting(NodeRow::address, NodeRow::tunnelKey, NodeRow::otherAddresses)
        .containsExactly("192.0.2.3", Optional.empty(), List.of("198.51.100.3"));
    assertThat(swarm.remark("n3")).contains("--data-path-addr");
    swarm.done(swarm.updateTo(on("web", 1, "ov")));
    assertThat(addresses(swarm.tasks("web").getFirst())).containsExactly("10.0.4.4/22");
  }

  @Test
  void a_long_report_is_cut_to_fit_a_heartbeat_and_says_so() {
    NetworkId ov = swarm.create(attachable(overlay("ov")));
    List<String> many = Collections.nCopies(5_000, "10.200.200.0/24");
    NetworkReport whole =
        report("n1")
            .withUsed(many)
            .withTroubles(many)
            .withStopping(many)
            .withOtherAddresses(many)
            .withStandaloneContainers(Collections.nCopies(5_000, standalone(1, ov, "10.0.4.9")));
    assertThat(EngineJson.log().toJson(ReportLimits.network(whole)).length()).isLessThan(200_000);

    swarm.reports("n1", _ -> whole);
    assertThat(swarm.remark("n1")).startsWith("other nodes know only");
  }

  @Test
  void other_nodes_know_a_slots_host_name_before_its_task_has_started() {
    swarm.create(overlay("app"));
    ServiceSpec spec = on("pg", 3, "app");
    swarm.create(
        spec.withTaskTemplate(
            spec.taskTemplateOrEmpty()
                .withContainerSpec(ContainerSpec.of("alpine").withHostname("pg-{{.Task.Slot}}"))));

    assertThat(table("n1").members())
        .allMatch(row -> row.trafficState() == TrafficState.NOT_YET_SERVING)
        .flatMap(MemberRow::names)
        .contains("pg-1", "pg-2", "pg-3");
  }

  @Test
  void a_member_has_its_host_name_and_the_target_of_its_own_spec() {
    ServiceSpec spec = on("web", 2);
    spec =
        spec.withTaskTemplate(
            spec.taskTemplateOrEmpty()
                .withContainerSpec(
                    ContainerSpec.of("alpine").withHostname("{{.Node.Hostname}}-{{.Task.Slot}}")));
    swarm.create(publishing(spec, 8080, 80, 8443, 443));
    swarm.work();
    swarm.done(swarm.updateTo(publishing(spec, 8080, 81, 9443, 443, 9000, 90)));

    MemberRow old = table("n3").members().get(1);
    assertThat(old.names()).containsExactly("web.2." + old.id(), "n2-2");
    assertThat(old.ports())
        .containsExactly(
            new MeshPort(PortProtocol.TCP, 8080, 80), new MeshPort(PortProtocol.TCP, 9443, 443));
  }

  @Test
  void a_node_that_went_back_to_the_version_before_holds_up_no_drain() {
    serve();
    swarm.agent("n3").report = Optional.empty();
    swarm.agent("n3").close();
    swarm.done(ServiceCommands.remove("web"));
    swarm.pass(2);
    assertThat(trafficState("n1")).isEqualTo(TrafficState.LEAVING);

    swarm.pass(10);
    assertThat(trafficState("n1")).isEqualTo(TrafficState.DRAINED);
  }

  @Test
  void a_lack_shows_once_networks_are_needed_troubles_and_the_small_form_always() {
    Stream.of("n1", "n2", "n3")
        .forEach(node ->
            swarm.reports(
                node,
                report ->
                    report.withMode(Optional.empty()).withWhyNotReady(Optional.of("no nft"))));
    assertThat(swarm.remark("n1")).isEmpty();
    swarm.create(publishing(on("web", 1), 80, 80));
    assertThat(swarm.remark("n1")).isEqualTo("no nft");
    swarm.reports("n1", report -> report.withWhyNotReady(Optional.of("no dnsmasq")));
    assertThat(swarm.tasks("web").getFirst().status().err())
        .contains("no dnsmasq (n1): no suitable node (missing plugin on 3 nodes)");

    swarm.reports(
        "n1",
        _ ->
            report("n1")
                .withMode(Optional.of(NetworkMode.LOCAL))
                .withTroubles(List.of("port 80 is used")));
    assertThat(swarm.remark("n1")).startsWith("port 80 is used; networks are in local mode");
  }

  @Test
  void a_loopback_port_is_listed_apart_and_its_task_never_serves_a_public_one() {
    ServiceSpec open = publishing(on("web", 1), 8080, 80);
    PortConfig port =
        open.portsOrEmpty().getFirst().withName(Optional.of(PortConfig.HOST_IP + "127.0.0.1"));
    swarm.create(open.withEndpointSpec(Optional.of(EndpointSpec.EMPTY.withPorts(List.of(port)))));
    swarm.work();
    swarm.sendHeartbeats();
    MemberRow first = table("n2").members().getFirst();
    assertThat(table("n2").services().getFirst().ports()).isEmpty();
    assertThat(first.ports()).hasSize(1).isEqualTo(table("n2").services().getFirst().allPorts());

    swarm.done(swarm.updateTo(open));
    swarm.sendHeartbeats();
    assertThat(table("n2").members())
        .filteredOn(row -> row.id().equals(first.id()))
        .singleElement()
        .returns(List.of(), MemberRow::ports);
  }
}

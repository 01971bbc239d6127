package dev.waggle.manager.core.deciders.allocate;

import static dev.waggle.testing.NetworkFixtures.attachable;
import static dev.waggle.testing.NetworkFixtures.on;
import static dev.waggle.testing.NetworkFixtures.overlay;
import static dev.waggle.testing.NetworkFixtures.report;
import static dev.waggle.testing.NetworkFixtures.standalone;
import static org.assertj.core.api.Assertions.assertThat;

import dev.waggle.manager.core.Clusters;
import dev.waggle.manager.core.NetworkedSwarm;
import dev.waggle.manager.core.commands.node.NodeCommands;
import dev.waggle.model.id.NetworkId;
import dev.waggle.model.net.LeaseClaims;
import dev.waggle.model.net.LeaseClaims.Request;
import dev.waggle.model.spec.Role;
import dev.waggle.protocol.network.MemberRow;
import dev.waggle.protocol.network.NetworkRow;
import java.util.List;
import java.util.Optional;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Test;

class LeasesTest {
  private final NetworkedSwarm swarm = new NetworkedSwarm();
  private NetworkId ov = new NetworkId(Clusters.id("none"));

  private void begin(String subnet, int nodes) {
    for (int i = 1; i <= nodes; i++) {
      String name = "n" + i;
      swarm.join(
          name, Role.WORKER, Optional.of(report(name).withLeases(Optional.of(LeaseClaims.NONE))));
    }
    ov = swarm.create(attachable(subnet.isEmpty() ? overlay("ov") : overlay("ov", subnet)));
  }

  private void claims(String node, List<String> kept, List<Request> asked, NetworkId... returned) {
    LeaseClaims claims =
        new LeaseClaims(List.of(new LeaseClaims.Kept(ov, kept)), asked, List.of(returned));
    swarm.reports(node, report -> report.withLeases(Optional.of(claims)));
    swarm.sendHeartbeats();
  }

  private List<Request> any(String prefix, int count) {
    return IntStream.range(0, count)
        .mapToObj(i -> new Request(prefix + i, ov, Optional.empty()))
        .toList();
  }

  private List<Request> at(String id, String ip) {
    return List.of(new Request(id, ov, Optional.of(ip)));
  }

  private NetworkRow row() {
    return swarm.agent("n1").table.networks().stream()
        .filter(NetworkRow::attachable)
        .findFirst()
        .orElseThrow();
  }

  private List<MemberRow> rows(String node) {
    return swarm.agent(node).table.members().stream()
        .filter(row -> row.isLease() && row.node().equals(Clusters.nodeId(node)))
        .toList();
  }

  private List<String> leased(String node) {
    return rows(node).stream().flatMap(row -> row.addressOn(ov).stream()).toList();
  }

  private List<String> refused() {
    return row().leasing().orElseThrow().refused();
  }

  @Test
  void one_node_gets_the_whole_subnet_once_the_others_have_returned_their_slices() {
    begin("10.5.0.0/24", 3);
    for (int round = 0; round < 4; round++) {
      claims("n1", leased("n1"), any("r" + round, 64));
    }
    assertThat(leased("n1")).hasSize(253 - 3 * 8);
    assertThat(row().leasing().orElseThrow().recalled()).hasSize(3);
    swarm.pass(5);
    assertThat(row().slices()).as("a silent node may be using its slice").hasSize(3);

    claims("n2", List.of(), List.of(), ov);
    claims("n3", List.of(), List.of(), ov);
    assertThat(leased("n1")).hasSize(253 - 8).doesNotHaveDuplicates();

    claims("n1", List.of(), List.of());
    assertThat(row().slices()).as("until they have seen their slices go").hasSize(1);
    claims("n2", List.of(), List.of());
    assertThat(row().slices()).hasSize(2);
  }

  @Test
  void a_default_network_has_slices_for_nodes_that_join_later() {
    begin("", 1);
    for (int i = 2; i <= 9; i++) {
      String name = "n" + i;
      swarm.join(
          name, Role.WORKER, Optional.of(report(name).withLeases(Optional.of(LeaseClaims.NONE))));
    }
    assertThat(row().subnet()).endsWith("/22");
    assertThat(row().slices()).hasSize(9);
  }

  @Test
  void nodes_beyond_the_slices_get_leases_and_no_remark() {
    begin("10.5.0.0/24", 9);
    claims("n9", List.of(), any("r", 2));
    assertThat(row().slices()).hasSize(8).doesNotContainKey(Clusters.id("n9"));
    assertThat(leased("n9")).hasSize(2);
    assertThat(swarm.remark("n9")).isEmpty();
  }

  @Test
  void a_lease_outlives_leaders_and_restarts_and_ends_with_its_claim_its_node_or_its_network() {
    begin("10.5.0.0/29", 2);
    claims("n2", List.of(), any("r", 5));
    List<String> first = leased("n2");
    swarm.reports("n2", report -> report.withLeases(Optional.empty()));
    swarm.newLeader();
    swarm.sendHeartbeats();
    assertThat(leased("n2")).isEqualTo(first).hasSize(5);

    claims("n1", List.of(), any("s", 5));
    assertThat(refused()).hasSize(5);
    claims("n2", first.subList(0, 4), List.of());
    assertThat(leased("n1")).containsExactly(first.get(4));
    swarm.agent("n2").runs = false;
    swarm.done(NodeCommands.remove("n2", true));
    swarm.pass(2);
    assertThat(leased("n1")).hasSize(5);

    swarm.removeNetwork("ov");
    assertThat(swarm.agent("n1").table.members()).isEmpty();
  }

  @Test
  void a_full_network_asks_for_the_addresses_of_containers_that_do_not_run() {
    begin("10.5.0.0/29", 2);
    claims("n2", List.of(), any("r", 5));
    List<String> all = leased("n2");
    claims("n2", all, List.of());
    swarm.reports(
        "n2",
        report -> report.withStandaloneContainers(List.of(standalone(1, ov, all.getFirst()))));
    assertThat(row().leasing().orElseThrow().wanted()).isEmpty();

    claims("n1", List.of(), any("s", 1));
    assertThat(row().leasing().orElseThrow().wanted()).isEqualTo(all.subList(1, 5));

    claims("n2", all.subList(0, 1), List.of());
    assertThat(leased("n1")).hasSize(1);
    assertThat(row().leasing().orElseThrow().wanted()).isEmpty();
  }

  @Test
  void a_chosen_address_is_refused_if_anything_else_has_it() {
    begin("10.5.0.0/24", 2);
    swarm.create(on("web", 1, "ov"));
    claims("n2", List.of("10.5.0.50"), List.of());
    swarm.reports(
        "n2",
        report ->
            report
                .withStandaloneContainers(List.of(standalone(1, ov, "10.5.0.51")))
                .withOtherAddresses(List.of("10.5.0.52")));
    for (int last : List.of(0, 1, 2, 3, 50, 51, 52, 185, 255)) {
      claims("n1", List.of(), at("r", "10.5.0." + last));
      assertThat(refused()).as("." + last).containsExactly("r");
    }
    assertThat(row().leasing().orElseThrow().recalled()).containsExactly(Clusters.nodeId("n2"));
    claims("n1", List.of(), at("r", "10.5.0.185"));
    claims("n2", List.of(), List.of(), ov);
    assertThat(leased("n1")).containsExactly("10.5.0.185");
  }

  @Test
  void a_lease_answers_a_new_request_for_its_address_and_tells_when_all_nodes_have_it() {
    begin("10.5.0.0/24", 2);
    swarm.pass(30);
    claims("n1", List.of("10.5.0.50"), List.of());
    swarm.agent("n2").applies = false;
    claims("n1", List.of(), at("again", "10.5.0.50"));
    assertThat(rows("n1")).singleElement().matches(row -> row.isLeaseFor("again"));
    assertThat(rows("n1"))
        .map(MemberRow::trafficState)
        .containsExactly(MemberRow.TrafficState.LEAVING);
    swarm.agent("n2").applies = true;
    swarm.sendHeartbeats();
    assertThat(rows("n1"))
        .map(MemberRow::trafficState)
        .containsExactly(MemberRow.TrafficState.DRAINED);
  }

  @Test
  void a_container_is_a_member_at_an_address_of_its_own_machine_only() {
    begin("10.5.0.0/24", 2);
    claims("n2", List.of("10.5.0.50"), List.of());
    swarm.reports(
        "n1", report -> report.withStandaloneContainers(List.of(standalone(1, ov, "10.5.0.50"))));
    swarm.reports(
        "n2", report -> report.withStandaloneContainers(List.of(standalone(2, ov, "10.5.0.50"))));
    assertThat(swarm.agent("n1").table.members())
        .map(MemberRow::node)
        .containsExactly(Clusters.nodeId("n2"), Clusters.nodeId("n2"));
  }

  @Test
  void tasks_that_wait_recall_slices_but_not_that_of_an_older_node() {
    begin("10.5.0.0/27", 1);
    swarm.with("n2");
    swarm.create(on("web", 20, "ov"));
    assertThat(row().leasing().orElseThrow().recalled()).containsExactly(Clusters.nodeId("n1"));
    claims("n1", List.of(), List.of(), ov);
    assertThat(swarm.tasks("web")).allMatch(task -> task.nodeId().isPresent());
  }

  @Test
  void a_task_that_waits_for_leased_addresses_names_the_way_to_free_them() {
    begin("10.5.0.0/29", 1);
    claims("n1", List.of(), any("r", 4));
    swarm.create(on("web", 1, "ov"));
    assertThat(swarm.tasks("web").getFirst().status().err().orElse("")).contains("container prune");
  }

  @Test
  void no_gateway_service_task_or_lease_gets_the_address_of_a_machine() {
    begin("192.0.2.0/29", 2);
    swarm.create(on("web", 1, "ov"));
    claims("n1", List.of(), any("r", 5));
    assertThat(row().gateway()).isEqualTo("192.0.2.3");
    assertThat(leased("n1")).containsExactly("192.0.2.6");
  }
}

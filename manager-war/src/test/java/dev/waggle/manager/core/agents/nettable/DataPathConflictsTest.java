package dev.waggle.manager.core.agents.nettable;

import static dev.waggle.manager.core.Clusters.nodeId;
import static dev.waggle.testing.NetworkFixtures.on;
import static dev.waggle.testing.NetworkFixtures.overlay;
import static dev.waggle.testing.NetworkFixtures.report;
import static org.assertj.core.api.Assertions.assertThat;

import dev.waggle.manager.core.NetworkedSwarm;
import dev.waggle.manager.core.TestContext;
import dev.waggle.manager.core.agents.dispatch.NodeDeparture;
import dev.waggle.manager.core.state.Overlay;
import dev.waggle.model.id.NodeId;
import dev.waggle.model.meta.FrozenText;
import dev.waggle.model.object.Node;
import dev.waggle.model.spec.Role;
import dev.waggle.protocol.network.NetworkMode;
import dev.waggle.protocol.network.NetworkReport;
import dev.waggle.protocol.network.NetworkRow;
import dev.waggle.protocol.network.NodeRow;
import java.util.List;
import java.util.Optional;
import org.junit.jupiter.api.Test;

/** Checks that a node's report cannot take over another node's address or key. */
class DataPathConflictsTest {
  private static final String ADDRESS = report("n2").address();
  private static final Optional<String> KEY = Optional.of("A".repeat(43) + "=");

  private final NetworkedSwarm swarm = new NetworkedSwarm().with("n1", "n2");

  private void join(String name, String source, NetworkReport said) {
    swarm.agent(name).source = Optional.of(source);
    swarm.join(name, Role.WORKER, Optional.of(said));
    swarm.sendHeartbeats();
  }

  private List<NodeId> at(String address) {
    return swarm.agent("n1").table.nodes().stream()
        .filter(row -> row.address().equals(address))
        .map(NodeRow::id)
        .toList();
  }

  private List<NodeId> withKey() {
    return swarm.agent("n1").table.nodes().stream()
        .filter(row -> row.tunnelKey().equals(KEY))
        .map(NodeRow::id)
        .toList();
  }

  private Node node(String name) {
    return swarm.state().nodes().get(nodeId(name)).orElseThrow();
  }

  private void goes(String name, String why) {
    swarm.agent(name).runs = false;
    swarm.write(draft -> NodeDeparture.markDown(draft, nodeId(name), why, new TestContext(1_000)));
  }

  @Test
  void a_node_that_names_another_machines_address_gets_none_of_its_networks() {
    swarm.create(overlay("app"));
    swarm.create(on("web", 2, "app"));
    join("n3", "n3", report("n2"));

    assertThat(at(ADDRESS)).containsExactly(nodeId("n2"));
    assertThat(swarm.agent("n3").table.networks()).map(NetworkRow::name).doesNotContain("app");
    assertThat(swarm.remark("n3")).contains(ADDRESS + " belongs to node " + nodeId("n2"));

    swarm.pass(1);
    long index = swarm.state().appliedIndex();
    swarm.pass(3);
    assertThat(swarm.state().appliedIndex()).isEqualTo(index);
  }

  @Test
  void neither_age_nor_a_new_leader_nor_the_holders_absence_gives_it_the_address() {
    swarm.with("n3");
    swarm.reports("n2", said -> said.withAddress(report("n3").address()));
    goes("n3", "heartbeat failure");
    swarm.newLeader();
    swarm.pass(2);

    assertThat(at(report("n3").address())).containsExactly(nodeId("n3"));
    assertThat(at(ADDRESS)).isEmpty();
  }

  @Test
  void it_gets_the_address_when_the_holder_has_left() {
    join("n3", "n3", report("n2"));
    goes("n2", FrozenText.NODE_LEFT.text());
    swarm.sendHeartbeats();

    assertThat(at(ADDRESS)).containsExactly(nodeId("n3"));
    assertThat(swarm.remark("n3")).doesNotContain("belongs to");
  }

  @Test
  void nodes_of_one_machine_share_it() {
    join("n3", "n2", report("n2"));
    join("n4", "127.0.0.1", report("n2"));

    assertThat(at(ADDRESS)).containsExactly(nodeId("n2"), nodeId("n3"), nodeId("n4"));
  }

  private void joinsWithTheManagersBootId(String name, String source) {
    swarm.agent(name).source = Optional.of(source);
    swarm.join(name, Role.WORKER, Optional.empty());
    for (Node one : List.of(node("n1"), node(name))) {
      swarm.write(draft -> draft.put(one.withBookkeeping(one.bookkeeping().withBootId("b"))));
    }
    swarm.agent(name).report = Optional.of(report("n1"));
    swarm.pass(2);
  }

  @Test
  void a_manager_that_advertises_another_address_shares_it_with_a_worker_on_its_machine() {
    String address = report("n1").address();
    joinsWithTheManagersBootId("n3", address);
    assertThat(at(address)).containsExactly(nodeId("n1"), nodeId("n3"));

    swarm.newLeader();
    swarm.pass(2);
    assertThat(at(address)).containsExactly(nodeId("n1"), nodeId("n3"));
  }

  @Test
  void the_boot_id_of_a_manager_alone_does_not_give_its_address() {
    joinsWithTheManagersBootId("n3", "n3");

    assertThat(at(report("n1").address())).containsExactly(nodeId("n1"));
  }

  @Test
  void a_reinstalled_machine_with_a_new_source_is_told_which_node_to_remove() {
    goes("n2", "heartbeat failure");
    join("n3", "n3", report("n2"));

    assertThat(swarm.remark("n3")).contains("docker node rm " + nodeId("n2"));
  }

  @Test
  void behind_one_nat_the_boot_id_tells_machines_apart_until_the_holder_is_gone() {
    swarm.write(
        draft -> draft.put(node("n2").withBookkeeping(node("n2").bookkeeping().withBootId("b"))));
    join("n3", "n2", report("n2"));
    assertThat(at(ADDRESS)).containsExactly(nodeId("n2"));

    goes("n2", "heartbeat failure");
    swarm.sendHeartbeats();
    assertThat(at(ADDRESS)).as("the machine was reinstalled").contains(nodeId("n3"));
  }

  @Test
  void who_connects_from_the_address_gets_it_from_one_that_only_named_it_first() {
    join("n3", ADDRESS, report("n2"));

    assertThat(at(ADDRESS)).containsExactly(nodeId("n3"));
    assertThat(swarm.remark("n2")).contains("belongs to node " + nodeId("n3"));
  }

  @Test
  void an_address_that_an_older_leader_stored_for_two_machines_goes_to_its_own() {
    join("n3", "192.0.2.3", report("n3"));
    swarm.agent("n2").report = Optional.of(report("n3"));
    Node n2 = node("n2");
    swarm.losesMajorityAfter(1);
    swarm.agent("n2").runs = false;
    swarm.write(draft ->
        draft.put(
            n2.withBookkeeping(
                n2.bookkeeping()
                    .withNetwork(
                        n2.bookkeeping()
                            .network()
                            .map(p -> p.withReported(p.reported().withAddress("192.0.2.3")))))));
    swarm.newLeader();
    swarm.agent("n2").runs = true;
    swarm.pass(2);

    assertThat(at("192.0.2.3")).containsExactly(nodeId("n3"));
  }

  @Test
  void two_machines_in_local_mode_may_have_the_same_address() {
    NetworkReport local = report("n2").withMode(Optional.of(NetworkMode.LOCAL));
    swarm.reports("n2", _ -> local);
    join("n3", "n3", local);

    assertThat(at(ADDRESS)).containsExactly(nodeId("n2"), nodeId("n3"));
  }

  @Test
  void a_tunnel_key_stays_with_its_first_holder_until_that_has_left() {
    swarm.reports("n2", said -> said.withTunnelKey(KEY));
    join("n3", "n3", report("n3").withTunnelKey(KEY));
    assertThat(withKey()).containsExactly(nodeId("n2"));
    assertThat(swarm.remark("n3")).contains("has the same WireGuard key");

    goes("n2", FrozenText.NODE_LEFT.text());
    swarm.sendHeartbeats();
    assertThat(withKey()).containsExactly(nodeId("n3"));
  }

  @Test
  void a_worker_lowers_the_mtu_of_others_only_as_far_as_a_vpn_does() {
    swarm.reports("n2", said -> said.withMtu(576));
    assertThat(swarm.agent("n1").table.networks()).map(NetworkRow::mtu).containsOnly(1_450);
    assertThat(swarm.remark("n2")).contains("MTU of 576 is too small");

    swarm.reports("n2", said -> said.withMtu(1_280));
    assertThat(swarm.agent("n1").table.networks()).map(NetworkRow::mtu).containsOnly(1_230);
    swarm.reports("n1", said -> said.withMtu(1_000));
    assertThat(swarm.agent("n1").table.networks()).map(NetworkRow::mtu).containsOnly(950);
  }

  @Test
  void a_worker_that_reports_the_whole_pool_stops_no_network_and_hides_no_other_hosts_subnet() {
    join("n3", "n3", report("n3").withUsed(List.of("10.0.0.0/9")));
    swarm.reports("n2", said -> said.withUsed(List.of("10.0.0.0/8")));
    swarm.create(overlay("app"));

    assertThat(Overlay.of(swarm.network("app")).map(app -> app.subnet().toString()))
        .hasValueSatisfying(subnet -> assertThat(subnet).startsWith("10.128."));
  }

  @Test
  void an_address_of_the_other_family_gets_no_row() {
    join("n3", "n3", report("n3").withAddress("fd00::3"));
    assertThat(at("fd00::3")).isEmpty();
    assertThat(swarm.remark("n3")).contains("need an IPv4 address");
  }

  @Test
  void a_swarm_on_ipv6_has_one_spelling_and_a_smaller_mtu() {
    goes("n2", FrozenText.NODE_LEFT.text());
    swarm.reports("n1", said -> said.withAddress("fd00:0::1"));
    assertThat(at("fd00::1")).containsExactly(nodeId("n1"));
    assertThat(swarm.agent("n1").table.networks()).map(NetworkRow::mtu).containsOnly(1_430);
  }
}

package dev.waggle.manager.core.agents.nettable;

import static dev.waggle.testing.NetworkFixtures.on;
import static dev.waggle.testing.NetworkFixtures.overlay;
import static org.assertj.core.api.Assertions.assertThat;

import dev.waggle.manager.core.Clusters;
import dev.waggle.manager.core.NetworkedSwarm;
import dev.waggle.model.id.NetworkId;
import dev.waggle.model.object.node.NodeState;
import dev.waggle.model.object.node.NodeStatus;
import dev.waggle.model.spec.service.ServiceSpec;
import dev.waggle.protocol.NodeFaults;
import dev.waggle.protocol.network.NodeRow;
import dev.waggle.testing.NetworkFixtures;
import java.util.List;
import java.util.Optional;
import org.junit.jupiter.api.Test;

/** Tests impaired nodes: a failed engine, a broken network or an outdated network table. */
class ImpairmentsTest {
  private static final NodeFaults CRASHED = new NodeFaults(true, true, List.of());
  private static final NodeFaults MAY_RUN_ON = new NodeFaults(true, false, List.of());

  private final NetworkedSwarm swarm = new NetworkedSwarm().with("n1", "n2", "n3");
  private final NetworkedSwarm.PlayedAgent n3 = swarm.agent("n3");
  private final NetworkId app = swarm.create(overlay("app", "10.9.0.0/28"));

  /** Each node has one task of web. The network has room for eight more tasks. */
  ImpairmentsTest() {
    swarm.create(on("db", 0, "app"));
    swarm.create(on("web", 3, "app"));
    swarm.work();
    swarm.pass(6);
  }

  private NodeRow row() {
    return swarm.agent("n1").table.nodes().get(2);
  }

  private NodeStatus status() {
    return swarm.state().nodes().get(Clusters.nodeId("n3")).orElseThrow().status();
  }

  private List<String> addresses(String service) {
    return swarm.tasks(service).stream()
        .flatMap(task -> NetworkFixtures.addresses(task).stream())
        .toList();
  }

  private void scale(String service, int replicas) {
    swarm.done(swarm.updateTo(on(service, replicas, "app")));
    swarm.work();
  }

  private void lock() {
    n3.runs = false;
    n3.locked = true;
    swarm.pass(4);
  }

  /** The addresses of db's tasks, which fill the network and are not on n3. */
  private List<String> fill() {
    swarm.done(swarm.updateTo(away(on("db", 8, "app"))));
    swarm.work();
    swarm.sendHeartbeats();
    return addresses("db");
  }

  private static ServiceSpec away(ServiceSpec spec) {
    return spec.withTaskTemplate(
        spec.taskTemplateOrEmpty()
            .withPlacement(
                Optional.of(
                    spec.taskTemplateOrEmpty()
                        .placementOrDefault()
                        .withConstraints(Optional.of(List.of("node.hostname!=n3"))))));
  }

  @Test
  void a_crashed_engine_is_suspect_at_once_and_down_after_grace_whoever_leads() {
    n3.faults = CRASHED;
    swarm.sendHeartbeats();
    assertThat(row().suspect()).isTrue();
    swarm.pass(29);
    assertThat(status().state()).isEqualTo(NodeState.READY);
    swarm.pass(1);
    assertThat(status().state()).isEqualTo(NodeState.DOWN);
    assertThat(status().message().orElseThrow()).contains("engine");
    assertThat(swarm.tasks("web")).hasSize(4);

    swarm.newLeader();
    swarm.pass(1);
    assertThat(status().state()).isEqualTo(NodeState.DOWN);

    n3.faults = NodeFaults.NONE;
    swarm.pass(1);
    assertThat(status().state()).isEqualTo(NodeState.READY);
    assertThat(row().suspect()).isFalse();
  }

  @Test
  void containers_that_may_run_on_are_kept_ten_times_as_long() {
    n3.faults = MAY_RUN_ON;
    swarm.pass(299);
    assertThat(row().suspect()).isTrue();
    assertThat(swarm.tasks("web")).hasSize(3);
    swarm.pass(2);
    assertThat(status().state()).isEqualTo(NodeState.DOWN);
  }

  @Test
  void
      an_absent_node_is_suspect_until_it_has_applied_a_new_table_and_an_election_suspects_nobody() {
    swarm.newLeader();
    swarm.pass(1);
    assertThat(swarm.agent("n1").tableMessages)
        .flatMap(news -> news.put().nodes())
        .noneMatch(NodeRow::suspect);

    lock();
    assertThat(row().suspect()).isTrue();
    swarm.newLeader();
    swarm.sendHeartbeats();
    assertThat(row().suspect()).isTrue();

    n3.runs = true;
    n3.applies = false;
    swarm.pass(2);
    assertThat(row().suspect()).isTrue();
    n3.applies = true;
    swarm.pass(1);
    assertThat(row().suspect()).isFalse();
  }

  @Test
  void a_node_that_applies_no_table_is_suspect_in_spite_of_its_heartbeats() {
    n3.applies = false;
    scale("db", 1);
    swarm.pass(16);
    assertThat(row().suspect()).isTrue();

    n3.applies = true;
    swarm.pass(1);
    assertThat(row().suspect()).isFalse();
  }

  @Test
  void a_node_that_hangs_is_suspect_once_nodes_have_settled_and_stays_so_through_short_terms() {
    n3.runs = false;
    swarm.newLeader();
    swarm.pass(6);
    for (int term = 0; term < 3; term++) {
      assertThat(row().suspect()).isTrue();
      swarm.newLeader();
      swarm.pass(2);
    }
    assertThat(row().suspect()).isTrue();
  }

  @Test
  void after_an_election_the_lag_counts_from_the_first_table_and_no_later_session_restarts_it() {
    n3.runs = false;
    n3.applies = false;
    swarm.newLeader();
    swarm.pass(3);
    n3.runs = true;
    swarm.pass(10);
    n3.close();
    swarm.pass(4);
    assertThat(row().suspect()).isFalse();

    swarm.pass(3);
    assertThat(row().suspect()).isTrue();
  }

  @Test
  void a_locked_manager_keeps_its_tasks_until_they_have_missed_a_change_for_five_minutes() {
    lock();
    swarm.pass(400);
    assertThat(swarm.remark("n3")).doesNotContain("reach");

    scale("db", 1);
    swarm.pass(299);
    assertThat(swarm.remark("n3")).startsWith("locked").contains("may not reach db", "300 s");
    swarm.pass(3);
    assertThat(status().state()).isEqualTo(NodeState.DOWN);
    assertThat(status().message().orElseThrow()).contains("may not reach db");
  }

  @Test
  void the_wait_after_a_missed_change_counts_from_the_last_heartbeat() {
    n3.applies = false;
    scale("db", 1);
    swarm.pass(16);
    scale("db", 2);
    swarm.pass(310);
    assertThat(swarm.remark("n3")).contains("may not reach db");

    lock();
    swarm.pass(290);
    assertThat(status().state()).isEqualTo(NodeState.READY);
    swarm.pass(10);
    assertThat(status().state()).isEqualTo(NodeState.DOWN);
  }

  @Test
  void what_an_absent_node_s_table_has_goes_to_no_other_service_whoever_leads() {
    List<String> ofDb = fill();
    lock();
    scale("db", 0);
    swarm.pass(100);
    swarm.newLeader();
    swarm.pass(6);
    scale("web", 4);

    assertThat(addresses("web")).hasSize(3).doesNotContainAnyElementsOf(ofDb);
    assertThat(swarm.tasks("web").get(3).status().err().orElseThrow())
        .contains("absent node n3", "unlock it");

    n3.runs = true;
    swarm.pass(2);
    assertThat(addresses("web")).hasSize(4);
  }

  @Test
  void a_service_gets_its_own_addresses_again() {
    List<String> ofDb = fill();
    lock();
    scale("db", 0);
    scale("db", 8);

    assertThat(addresses("db")).containsExactlyInAnyOrderElementsOf(ofDb);
  }

  @Test
  void an_address_changes_its_service_only_when_all_nodes_have_confirmed() {
    fill();
    scale("web", 4);
    n3.applies = false;
    scale("db", 0);
    swarm.pass(5);
    assertThat(addresses("web")).hasSize(3);
    swarm.pass(20); // n3 still lags, and has not confirmed the table
    assertThat(addresses("web")).hasSize(3);

    n3.applies = true;
    swarm.pass(2);
    assertThat(addresses("web")).hasSize(4);
  }

  @Test
  void a_network_that_is_broken_on_a_node_is_told_to_the_others() {
    n3.faults = new NodeFaults(false, false, List.of(app));
    swarm.sendHeartbeats();

    assertThat(row().broken()).containsExactly(app);
    assertThat(row().suspect()).isFalse();
  }

  @Test
  void a_node_that_refuses_an_expired_leader_keeps_tasks_that_have_missed_a_change() {
    n3.runs = false;
    n3.refusesLeader = true;
    swarm.pass(4);
    scale("db", 1);
    swarm.pass(310);

    assertThat(status().state()).isEqualTo(NodeState.READY);
    assertThat(swarm.remark("n3"))
        .contains("external CA", "may not reach db")
        .doesNotContain("replaced");
  }
}

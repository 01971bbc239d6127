package dev.waggle.manager.core.leader;

import static dev.waggle.testing.NetworkFixtures.on;
import static dev.waggle.testing.NetworkFixtures.publishing;
import static org.assertj.core.api.Assertions.assertThat;

import dev.waggle.manager.core.Clusters;
import dev.waggle.manager.core.NetworkedSwarm;
import dev.waggle.manager.core.state.Change;
import dev.waggle.manager.core.state.ClusterState;
import dev.waggle.manager.core.state.ObjectKind;
import dev.waggle.manager.core.state.decision.Verdict;
import dev.waggle.model.object.Cluster;
import dev.waggle.model.object.Node;
import dev.waggle.model.object.service.Endpoint;
import dev.waggle.model.spec.service.ServiceSpec;
import dev.waggle.protocol.network.MeshPort;
import dev.waggle.protocol.network.NetworkTable;
import dev.waggle.protocol.network.NodeRow;
import dev.waggle.protocol.network.ServiceRow;
import java.time.Instant;
import java.util.List;
import java.util.Optional;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

class StateUpgradeTest {
  private final NetworkedSwarm swarm = new NetworkedSwarm();

  private static long format(ClusterState state) {
    return state.cluster().orElseThrow().bookkeeping().format();
  }

  private void storeWithoutIngress(long format) {
    swarm.write(draft -> {
      Cluster cluster = draft.state().cluster().orElseThrow();
      draft.put(cluster.withBookkeeping(cluster.bookkeeping().withFormat(format)));
      draft.remove(swarm.network("ingress"));
    });
  }

  /** Returns a leader that has just been elected in a swarm of that format. */
  private static PlaneHarness electedIn(long format) {
    PlaneHarness leader = new PlaneHarness();
    leader.submit((draft, _) -> {
      draft.put(Clusters.cluster().format(format).build());
      return Verdict.accepted(true);
    });
    leader.settle();
    leader.newTerm();
    return leader;
  }

  private static Stream<ObjectKind> kinds(Proposal proposal) {
    return proposal.transaction().changes().stream().map(Change::ref).map(ref -> ref.kind());
  }

  /** Leaders of 0.6 switch behaviour by it, and stop at an entry of a higher one. */
  @Test
  void a_new_swarm_has_the_format_that_the_oldest_peer_knows() {
    assertThat(format(swarm.state())).isEqualTo(6);
  }

  @ParameterizedTest
  @ValueSource(longs = {2, 3, 4, 5})
  void a_leaders_first_transaction_raises_the_format_and_commands_wait_for_it(long format) {
    PlaneHarness leader = electedIn(format);
    PlaneHarness.Answer<Long> seen =
        leader.submit((draft, _) -> Verdict.accepted(format(draft.state())));

    assertThat(leader.settle()).isEqualTo(2);

    assertThat(seen.result()).isEqualTo(Cluster.FORMAT);
  }

  @ParameterizedTest
  @ValueSource(longs = {6, 7})
  void a_state_that_needs_nothing_is_not_written(long format) {
    assertThat(electedIn(format).settle()).isZero();
  }

  @Test
  void the_format_follows_its_steps_so_that_the_next_leader_finishes_them_once() {
    PlaneHarness leader = electedIn(1);
    Proposal first = leader.proposal();
    assertThat(kinds(first)).containsExactly(ObjectKind.NETWORK);
    leader.commit(first);

    leader.newTerm();

    assertThat(kinds(leader.proposal())).containsExactly(ObjectKind.CLUSTER);
  }

  @Test
  void a_swarm_from_before_networks_gets_ingress_and_its_waiting_services_start() {
    swarm.with("n1", "n2").create(publishing(on("web", 0), 0, 80));
    storeWithoutIngress(1);

    swarm.newLeader();
    swarm.pass(6);

    assertThat(format(swarm.state())).isEqualTo(Cluster.FORMAT);
    assertThat(swarm.network("ingress").driverState()).isPresent();
    assertThat(swarm.agent("n2").table.services()).flatMap(ServiceRow::ports).hasSize(1);
  }

  @Test
  void an_ingress_that_a_user_removed_stays_away() {
    storeWithoutIngress(2);

    swarm.newLeader();

    assertThat(format(swarm.state())).isEqualTo(Cluster.FORMAT);
    assertThat(swarm.state().allocations().ingress()).isEmpty();
  }

  @Test
  void a_restored_swarm_is_upgraded_while_its_tasks_are_held() {
    storeWithoutIngress(1);

    swarm.restore(swarm.state());

    assertThat(format(swarm.state())).isEqualTo(Cluster.FORMAT);
    assertThat(swarm.state().allocations().ingress()).isPresent();
  }

  @Test
  void what_a_manager_from_before_networks_has_dropped_or_doubled_is_mended() {
    swarm.with("n1", "n2", "n3").create(publishing(on("web", 3), 0, 80));
    swarm.create(on("other", 0));
    List<Node> nodes = swarm.state().nodes().stream().toList();
    ServiceSpec named = publishing(on("other", 0), 30_000, 80);
    swarm.write(draft -> {
      Node first = nodes.getFirst();
      draft.put(first.withBookkeeping(first.bookkeeping().withNetwork(Optional.empty())));
      draft.put(
          nodes
              .get(1)
              .withBookkeeping(
                  nodes.get(1).bookkeeping().withNetwork(nodes.get(2).bookkeeping().network())));
      draft.put(swarm.service("other").withSpec(named).withEndpoint(Endpoint.EMPTY.forSpec(named)));
      draft.put(swarm.service("web").withUpdatedAt(Instant.EPOCH));
    });

    NetworkTable table = swarm.agent("n1").table;
    assertThat(table.nodes()).map(NodeRow::number).hasSize(3).doesNotHaveDuplicates();
    assertThat(table.services())
        .flatMap(ServiceRow::ports)
        .map(MeshPort::published)
        .containsExactly(30_001, 30_000);
  }
}

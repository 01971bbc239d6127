package dev.waggle.manager.core.agents.nettable;

import static dev.waggle.testing.NetworkFixtures.on;
import static dev.waggle.testing.NetworkFixtures.publishing;
import static org.assertj.core.api.Assertions.assertThat;

import dev.waggle.json.EngineJson;
import dev.waggle.manager.core.NetworkedSwarm;
import dev.waggle.manager.core.NetworkedSwarm.PlayedAgent;
import dev.waggle.manager.core.commands.service.ServiceCommands;
import dev.waggle.manager.core.state.ClusterState;
import dev.waggle.manager.core.state.Snapshot;
import dev.waggle.model.object.Task;
import dev.waggle.protocol.ManagerMessage.Networks;
import dev.waggle.protocol.network.MemberRow;
import dev.waggle.protocol.network.MemberRow.TrafficState;
import dev.waggle.protocol.network.ServiceRow;
import java.util.List;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Test;

/** Tests a swarm just large enough for the leader to rate-limit network table updates. */
class PacedTablesTest {
  private static final List<String> NAMES =
      IntStream.rangeClosed(1, SwarmThrottle.SMALL_SWARM + 2)
          .mapToObj(n -> n == 1 ? "n1" : "n" + n + "x")
          .toList();

  private final NetworkedSwarm swarm = new NetworkedSwarm().with(NAMES.toArray(String[]::new));
  private final List<PlayedAgent> agents = NAMES.stream().map(swarm::agent).toList();

  PacedTablesTest() {
    swarm.pass(2);
    swarm.passQuietly(100);
    agents.forEach(agent -> agent.tableMessages.clear());
  }

  @Test
  void changes_during_a_rest_reach_all_nodes_unasked_as_one_shared_message() {
    List.of(1, 2, 3).forEach(n -> swarm.create(publishing(on("s" + n, 0), 8080 + n, 80)));
    swarm.passQuietly(50);

    List<Networks> told = agents.getFirst().tableMessages;
    Networks last = told.getLast();
    assertThat(last.put().services()).map(ServiceRow::name).contains("s2", "s3");
    assertThat(last.unhurried()).isTrue();
    assertThat(agents).allMatch(agent -> agent.tableMessages.get(told.size() - 1) == last);
    assertThat(agents).allMatch(agent -> agent.table.services().size() == 3);
  }

  @Test
  void a_member_is_not_drained_by_confirmations_of_the_step_before_it_left() {
    swarm.create(publishing(on("web", 1), 8080, 80));
    swarm.work();
    swarm.pass(1);
    swarm.done(ServiceCommands.remove("web"));
    swarm.sendHeartbeats();
    swarm.passQuietly(200);
    assertThat(trafficStates()).containsOnly(TrafficState.LEAVING);

    swarm.sendHeartbeats();
    swarm.passQuietly(200);
    assertThat(trafficStates()).containsOnlyOnce(TrafficState.DRAINED);
  }

  @Test
  void the_tasks_of_a_snapshot_share_their_equal_networks() {
    swarm.create(publishing(on("web", 2), 8080, 80));
    swarm.work();
    EngineJson json = EngineJson.log();
    Snapshot read = json.fromJson(json.toJson(swarm.state().snapshot()), Snapshot.class);

    List<Task> tasks = ClusterState.of(read).tasks().stream().toList();

    assertThat(tasks).isEqualTo(swarm.state().tasks().stream().toList());
    assertThat(tasks.get(0).attachmentsOrEmpty().getFirst().network())
        .isSameAs(tasks.get(1).attachmentsOrEmpty().getFirst().network());
  }

  private List<TrafficState> trafficStates() {
    return agents.stream()
        .flatMap(one -> one.table.members().stream())
        .map(MemberRow::trafficState)
        .toList();
  }

  @Test
  void a_heartbeat_costs_the_leader_no_visit_of_all_nodes() {
    swarm.pass(1);
    long visit = swarm.costOf(() -> swarm.pass(1));

    assertThat(swarm.costOf(() -> NAMES.forEach(swarm::sendHeartbeat)) / NAMES.size())
        .isLessThan(visit / 8);
  }
}

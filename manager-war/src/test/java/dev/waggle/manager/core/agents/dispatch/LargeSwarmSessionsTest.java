package dev.waggle.manager.core.agents.dispatch;

import static dev.waggle.manager.core.agents.dispatch.World.node;
import static org.assertj.core.api.Assertions.assertThat;

import dev.waggle.manager.core.agents.dispatch.Dispatcher.HeartbeatResult;
import dev.waggle.manager.core.agents.nettable.SwarmThrottle;
import dev.waggle.model.id.NodeId;
import dev.waggle.model.object.node.NodeState;
import dev.waggle.protocol.SessionId;
import java.util.List;
import java.util.Map;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Test;

/** Tests late heartbeats in a large swarm, where a busy leader may be the cause. */
class LargeSwarmSessionsTest {
  private final World world =
      new World()
          .withWorkers("late")
          .withWorkers(
              IntStream.range(0, SwarmThrottle.SMALL_SWARM)
                  .mapToObj(n -> "o" + n + "x")
                  .toArray(String[]::new));
  private final SessionId session = known();

  private SessionId known() {
    SessionId opened = world.ready("late");
    world.passWithProbes(1_000, true, "m1");
    world.sendHeartbeat(node("late"), opened);
    return opened;
  }

  @Test
  void a_node_whose_machine_answers_keeps_its_session_for_two_periods() {
    world.passWithProbes(9_000, true, "m1");
    assertThat(world.sendHeartbeat(node("late"), session)).isEqualTo(HeartbeatResult.ACCEPTED);

    world.passWithProbes(10_250, true, "m1");
    assertThat(world.sendHeartbeat(node("late"), session)).isEqualTo(HeartbeatResult.NO_SESSION);
  }

  @Test
  void a_node_whose_machine_is_silent_loses_its_session_before_it_is_down() {
    world.passWithProbes(4_000, false, "m1");
    assertThat(world.stateOf("late")).isEqualTo(NodeState.READY);
    assertThat(world.dispatcher.takesTasks(node("late"))).isFalse();

    world.passWithProbes(3_000, false, "m1");
    assertThat(world.stateOf("late")).isEqualTo(NodeState.DOWN);
  }

  @Test
  void the_other_managers_probe_only_a_machine_that_has_not_answered_the_leader() {
    world.passWithProbes(4_000, true, "m1");
    assertThat(probesOf(3_000)).isNotEmpty().allMatch(ProbeRequest::leaderOnly);

    world.silent("late", "m1");
    assertThat(probesOf(1_000)).isNotEmpty().noneMatch(ProbeRequest::leaderOnly);
  }

  @Test
  void a_crowd_that_answers_is_probed_less_often_and_found_off_as_soon() {
    world.passWithProbes(3_250, true, "m1");
    assertThat(probesOf(2_000)).isEmpty();

    world.passWithProbes(3_250, false, "m1");
    assertThat(world.stateOf("late")).isEqualTo(NodeState.DOWN);
  }

  @Test
  void nodes_that_are_late_together_get_ten_times_grace() {
    world.passWithProbes(280_000, true, "m1");
    assertThat(world.state.nodes()).noneMatch(one -> one.status().state() == NodeState.DOWN);

    world.passWithProbes(25_000, true, "m1");
    assertThat(world.stateOf("late")).isEqualTo(NodeState.DOWN);
  }

  @Test
  void the_last_of_them_gets_the_rest_of_its_grace_when_the_others_are_back() {
    world.passWithProbes(60_000, true, "m1");
    List<NodeId> others =
        world.state.nodes().keys().filter(id -> !id.equals(node("late"))).toList();
    Map<NodeId, SessionId> back = others.stream().collect(Collectors.toMap(id -> id, world::open));

    int seconds = 0;
    for (; world.stateOf("late") != NodeState.DOWN; seconds++) {
      back.forEach(world::sendHeartbeat);
      world.passWithProbes(1_000, true, "m1");
    }

    assertThat(seconds).isBetween(26, 29);
  }

  @Test
  void they_do_so_behind_a_firewall_too() {
    world.passWithProbes(120_000, false, "m1");

    assertThat(world.stateOf("o1x")).isNotEqualTo(NodeState.DOWN);
    assertThat(world.stateOf("late")).as("it used to answer").isEqualTo(NodeState.DOWN);
  }

  @Test
  void a_new_process_takes_over_the_session_of_one_that_is_late() {
    world.passWithProbes(4_000, true, "m1");

    assertThat(world.open(World.hello(node("late"), "another"))).isNotEqualTo(session);
  }

  private List<ProbeRequest> probesOf(long millis) {
    world.probes.clear();
    world.pass(millis);
    return world.probes.stream().filter(probe -> probe.node().equals(node("late"))).toList();
  }
}

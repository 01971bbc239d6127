package dev.waggle.manager.core.agents.dispatch;

import static org.assertj.core.api.Assertions.assertThat;

import dev.waggle.model.object.node.NodeState;
import org.junit.jupiter.api.Test;

/** An external CA has been unavailable for so long that agents refuse the leader's certificate. */
class ExpiredLeaderTest {
  private final World world = new World().withWorkers("w1");

  private void expiredFor(long millis, boolean answered) {
    for (long passed = 0; passed < millis; passed += 250) {
      world.probes.clear();
      world.pass(250);
      for (ProbeRequest probe : world.probes) {
        world.dispatcher.onProbeResult(
            new ProbeResult(probe.node(), World.M1, answered, probe.sentAtMillis())
                .withLeaderExpired());
      }
    }
  }

  @Test
  void a_node_is_not_down_until_it_has_had_time_to_renew_after_the_leader() {
    world.ready("w1");
    expiredFor(700_000, true);
    assertThat(world.stateOf("w1")).isEqualTo(NodeState.READY);
    assertThat(world.dispatcher.liveStatuses(world.state).values())
        .extracting(LiveStatus::message)
        .anyMatch(text -> text.contains("external CA"));

    world.passWithProbes(295_000, true, "m1");
    assertThat(world.stateOf("w1")).isEqualTo(NodeState.READY);
    world.passWithProbes(10_000, true, "m1");
    assertThat(world.stateOf("w1")).isEqualTo(NodeState.DOWN);
  }

  @Test
  void nor_is_one_whose_firewall_drops_probes() {
    world.open(World.node("w1"));
    expiredFor(60_000, false);
    assertThat(world.stateOf("w1")).isEqualTo(NodeState.READY);
  }

  @Test
  void a_machine_that_is_off_is_down_as_ever() {
    world.ready("w1");
    expiredFor(60_000, true);
    expiredFor(8_000, false);
    assertThat(world.stored("w1").status().message().orElse("")).contains("has not answered");
  }
}

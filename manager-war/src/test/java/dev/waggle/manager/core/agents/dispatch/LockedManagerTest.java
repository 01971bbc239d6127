package dev.waggle.manager.core.agents.dispatch;

import static dev.waggle.manager.core.agents.dispatch.World.node;
import static org.assertj.core.api.Assertions.assertThat;

import dev.waggle.model.object.node.NodeState;
import dev.waggle.protocol.AgentMessage.Statuses;
import dev.waggle.protocol.SessionId;
import dev.waggle.protocol.StopNotice;
import java.util.List;
import java.util.Optional;
import org.junit.jupiter.api.Test;

class LockedManagerTest {
  private final World world = new World().withManagers("m2");
  private final SessionId session = world.ready("m2");

  private void locked(int seconds, String boot) {
    for (int i = 0; i < seconds; i++) {
      world.passWithProbes(1_000, true, "m1");
      world.dispatcher.onProbeResult(
          new ProbeResult(node("m2"), World.M1, true, world.now).withLocked(boot));
    }
  }

  @Test
  void it_keeps_its_tasks_for_hours_whoever_leads() {
    world.run(
        world.dispatcher.report(
            node("m2"),
            session,
            new Statuses(false, List.of(), Optional.of(StopNotice.STOPPING)),
            () -> {}));
    locked(7_200, "boot-1");
    world.dispatcher.newTerm(world.state, world.now);
    world.pass(4_000);
    locked(600, "boot-1");

    assertThat(world.stateOf("m2")).isEqualTo(NodeState.DISCONNECTED);
    assertThat(world.dispatcher.liveStatuses(world.state).get(node("m2")).message())
        .startsWith("locked");
    world.open(node("m2"));
    assertThat(world.dispatcher.liveStatuses(world.state)).doesNotContainKey(node("m2"));
  }

  @Test
  void it_is_down_as_fast_as_any_node_when_its_machine_is_off() {
    locked(100, "boot-1");
    world.passWithProbes(8_000, false, "m1");
    assertThat(world.stateOf("m2")).isEqualTo(NodeState.DOWN);
  }

  @Test
  void it_has_grace_and_no_more_after_it_last_said_so() {
    locked(100, "boot-1");
    world.passWithProbes(29_000, true, "m1");
    assertThat(world.stateOf("m2")).isEqualTo(NodeState.READY);
    world.passWithProbes(2_000, true, "m1");
    assertThat(world.stateOf("m2")).isEqualTo(NodeState.DOWN);
  }

  @Test
  void a_machine_that_was_restarted_has_no_tasks_to_keep() {
    locked(31, "boot-2");
    assertThat(world.stateOf("m2")).isEqualTo(NodeState.DOWN);
  }

  @Test
  void probes_that_gave_no_result_say_nothing_against_it() {
    locked(10, "boot-1");
    world.pass(25_000);

    assertThat(world.stateOf("m2")).isEqualTo(NodeState.READY);
  }
}

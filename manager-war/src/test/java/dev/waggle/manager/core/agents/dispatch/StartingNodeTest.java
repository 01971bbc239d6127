package dev.waggle.manager.core.agents.dispatch;

import static dev.waggle.manager.core.agents.dispatch.World.node;
import static org.assertj.core.api.Assertions.assertThat;

import dev.waggle.model.object.node.NodeState;
import dev.waggle.protocol.AgentMessage.Statuses;
import dev.waggle.protocol.SessionId;
import dev.waggle.protocol.StopNotice;
import java.util.List;
import java.util.Optional;
import java.util.function.UnaryOperator;
import org.junit.jupiter.api.Test;

class StartingNodeTest {

  private final World world = new World().withManagers("m2");
  private final SessionId session = world.ready("m2");

  private void says(int seconds, UnaryOperator<ProbeResult> word) {
    for (int i = 0; i < seconds; i++) {
      world.passWithProbes(1_000, true, "m1");
      world.dispatcher.onProbeResult(
          word.apply(new ProbeResult(node("m2"), World.M1, true, world.now)));
    }
  }

  private void starting(int seconds) {
    says(seconds, probe -> probe.withStarting("boot-1"));
  }

  private void silent(int seconds) {
    says(seconds, probe -> probe);
  }

  private void isDownAfter(int seconds) {
    starting(seconds - 5);
    assertThat(world.stateOf("m2")).isEqualTo(NodeState.DISCONNECTED);
    starting(10);
    assertThat(world.stateOf("m2")).isEqualTo(NodeState.DOWN);
  }

  @Test
  void one_word_in_the_last_second_of_grace_is_enough_whoever_leads_afterwards() {
    silent(28);
    starting(1);
    silent(100);
    world.dispatcher.newTerm(world.state, world.now);
    silent(190);

    assertThat(world.stateOf("m2")).isEqualTo(NodeState.DISCONNECTED);
    assertThat(world.stored("m2").status().message())
        .contains("the node is starting, its tasks run on");
    world.open(World.hello(node("m2"), "p2"));
    assertThat(world.stateOf("m2")).isEqualTo(NodeState.READY);
  }

  @Test
  void starts_that_fail_again_and_again_have_ten_times_grace_in_all() {
    silent(10);
    for (int attempt = 0; attempt < 10; attempt++) {
      starting(10);
      silent(10);
      world.dispatcher.newTerm(world.state, world.now);
    }

    isDownAfter(100);
    assertThat(world.stored("m2").status().message().orElse(""))
        .isEqualTo("the node began starting 300 s ago and has not come back");
  }

  @Test
  void one_that_was_stopped_for_long_has_the_whole_time_for_its_start() {
    world.run(
        world.dispatcher.report(
            node("m2"),
            session,
            new Statuses(false, List.of(), Optional.of(StopNotice.STOPPING)),
            () -> {}));
    silent(290);

    isDownAfter(300);
  }

  @Test
  void so_has_a_manager_that_was_locked_for_long_and_then_killed() {
    starting(10);
    says(1_000, probe -> probe.withLocked("boot-1"));
    silent(10);

    isDownAfter(300);
  }

  @Test
  void a_machine_that_was_rebooted_has_no_tasks_to_keep() {
    says(31, probe -> probe.withStarting("boot-2"));

    assertThat(world.stateOf("m2")).isEqualTo(NodeState.DOWN);
  }

  @Test
  void it_is_down_as_fast_as_any_node_when_its_machine_is_off() {
    starting(100);
    world.passWithProbes(8_000, false, "m1");

    assertThat(world.stateOf("m2")).isEqualTo(NodeState.DOWN);
  }

  @Test
  void a_word_from_before_its_session_says_nothing_of_the_next_silence() {
    silent(10);
    ProbeResult overtaken = new ProbeResult(node("m2"), World.M1, true, world.now);
    world.open(World.hello(node("m2"), "p2"));
    world.dispatcher.onProbeResult(overtaken.withStarting("boot-1"));
    silent(31);

    assertThat(world.stateOf("m2")).isEqualTo(NodeState.DOWN);
  }
}

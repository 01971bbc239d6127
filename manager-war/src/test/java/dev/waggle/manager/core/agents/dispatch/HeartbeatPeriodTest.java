package dev.waggle.manager.core.agents.dispatch;

import static org.assertj.core.api.Assertions.assertThat;

import dev.waggle.manager.core.state.Draft;
import dev.waggle.model.id.NodeId;
import dev.waggle.model.meta.Extra;
import dev.waggle.model.object.Cluster;
import dev.waggle.model.object.node.NodeState;
import dev.waggle.model.spec.cluster.DispatcherConfig;
import dev.waggle.protocol.SessionId;
import java.time.Duration;
import java.util.Optional;
import org.junit.jupiter.api.Test;

class HeartbeatPeriodTest {
  private static final NodeId WORKER = World.node("w1");

  private final World world = new World().withWorkers("w1");

  private void period(long seconds) {
    Cluster swarm = world.state.cluster().orElseThrow();
    DispatcherConfig config =
        new DispatcherConfig(Optional.of(Duration.ofSeconds(seconds)), Extra.NONE);
    Draft draft = new Draft(world.state);
    draft.put(swarm.withSpec(swarm.spec().withDispatcher(Optional.of(config))));
    world.commit(draft);
    world.pass(250);
  }

  @Test
  void a_shorter_period_does_not_count_the_silence_that_the_longer_allowed() {
    period(60);
    world.open(WORKER);
    world.pass(11_000);
    period(2);
    assertThat(world.stateOf("w1")).isEqualTo(NodeState.READY);
    world.pass(7_000);
    assertThat(world.stateOf("w1")).isEqualTo(NodeState.DOWN);
  }

  @Test
  void only_another_period_ends_the_sessions() {
    SessionId session = world.open(WORKER);
    period(5);
    assertThat(world.dispatcher.isCurrent(WORKER, session)).isTrue();
    period(20);
    assertThat(world.dispatcher.isCurrent(WORKER, session)).isFalse();
  }

  @Test
  void a_period_longer_than_the_grace_is_waited_for() {
    period(60);
    world.open(WORKER);
    world.pass(59_000);
    assertThat(world.stateOf("w1")).isEqualTo(NodeState.READY);
    world.pass(2_000);
    assertThat(world.stateOf("w1")).isEqualTo(NodeState.DOWN);
  }

  @Test
  void a_long_period_neither_holds_up_placing_nor_multiplies_the_wait_for_a_stopped_node() {
    period(120);
    world.pass(6_000);
    assertThat(world.dispatcher.isSettled(world.state)).isTrue();
    assertThat(HeartbeatTimeouts.of(world.state).stoppedMillis()).isEqualTo(300_000);
  }
}

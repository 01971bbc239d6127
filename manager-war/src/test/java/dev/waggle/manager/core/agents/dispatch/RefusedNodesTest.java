package dev.waggle.manager.core.agents.dispatch;

import static dev.waggle.manager.core.agents.dispatch.World.node;
import static org.assertj.core.api.Assertions.assertThat;

import dev.waggle.manager.core.reading.health.MixedReleases;
import dev.waggle.manager.core.state.Rejection;
import dev.waggle.model.id.NodeId;
import dev.waggle.model.meta.Release;
import dev.waggle.model.object.Node;
import dev.waggle.model.object.node.NodeState;
import dev.waggle.protocol.AgentMessage.Hello;
import java.util.Optional;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;

/** A member whose release is too old or too new asks for a session. */
class RefusedNodesTest {
  private static final NodeId W1 = node("w1");
  private static final Hello OLD = World.hello(W1, "p2").withVersion(Optional.empty());
  private static final String LINE = Release.tooOld(W1.value());

  private final World world = new World().withWorkers("w1");

  @BeforeEach
  void itHadASession() {
    world.dispatcher.onDisconnect(W1, world.ready("w1"));
  }

  private Optional<String> asks(Hello hello) {
    return world.dispatcher.refuseRelease(world.state, hello, world.now).map(Rejection::reason);
  }

  private void keepsAsking(Hello hello, int seconds, boolean answersProbes) {
    for (int second = 0; second < seconds; second++) {
      assertThat(asks(hello)).isPresent();
      world.passWithProbes(1_000, answersProbes, "m1");
    }
  }

  private LiveStatus shown() {
    return world.dispatcher.liveStatuses(world.state).get(W1);
  }

  @Test
  void it_and_the_operator_get_the_same_line_and_its_release_is_corrected_once() {
    assertThat(world.stored("w1").release()).contains(Release.CURRENT);

    assertThat(asks(OLD)).contains(LINE);
    world.step();
    Node corrected = world.stored("w1");
    keepsAsking(OLD, 20, true);

    assertThat(shown()).isEqualTo(new LiveStatus(NodeState.UNKNOWN, LINE));
    assertThat(corrected.release()).isEmpty();
    assertThat(world.stored("w1")).isEqualTo(corrected);
    assertThat(world.dispatcher.takesTasks(W1)).isFalse();
  }

  @Test
  void it_keeps_its_tasks_for_as_long_as_it_asks_whoever_leads_and_whatever_a_firewall_drops() {
    keepsAsking(OLD, 900, true);
    world.dispatcher.newTerm(world.state, world.now);
    keepsAsking(OLD, 900, false);

    assertThat(world.stateOf("w1")).isEqualTo(NodeState.READY);
  }

  @Test
  void it_has_the_five_minutes_of_a_stopped_node_for_its_upgrade() {
    keepsAsking(OLD, 60, true);
    world.passWithProbes(290_000, true, "m1");
    assertThat(world.stateOf("w1")).isEqualTo(NodeState.READY);
    assertThat(shown().message()).isNotEqualTo(LINE);

    world.passWithProbes(15_000, true, "m1");
    assertThat(world.stateOf("w1")).isEqualTo(NodeState.DOWN);
  }

  @Test
  void once_upgraded_it_is_a_node_like_any_other() {
    keepsAsking(OLD, 10, true);

    assertThat(asks(World.hello(W1, "p3"))).isEmpty();
    world.open(World.hello(W1, "p3"));

    assertThat(shown()).isNull();
    assertThat(world.stored("w1").release()).contains(Release.CURRENT);
    world.passWithProbes(32_000, true, "m1");
    assertThat(world.stateOf("w1")).as("hung for longer than grace").isEqualTo(NodeState.DOWN);
  }

  @Test
  void it_is_down_as_fast_as_any_node_when_its_machine_is_off() {
    keepsAsking(OLD, 10, true);
    world.passWithProbes(8_000, false, "m1");

    assertThat(world.stateOf("w1")).isEqualTo(NodeState.DOWN);
  }

  @Test
  void after_a_reboot_it_has_no_tasks_to_keep_and_is_down_with_the_line() {
    keepsAsking(OLD.withBootId(Optional.of("boot-2")), 32, true);

    assertThat(shown()).isEqualTo(new LiveStatus(NodeState.DOWN, LINE));
    assertThat(world.stateOf("w1")).isEqualTo(NodeState.DOWN);
  }

  @Test
  void one_that_is_two_minors_newer_is_refused_and_listed() {
    Release ahead = new Release(Release.CURRENT.major(), Release.CURRENT.minor() + 2);
    world.open(World.M1);

    keepsAsking(OLD.withVersion(Optional.of(ahead)), 1, true);

    assertThat(shown().message()).contains("too new");
    assertThat(MixedReleases.warning(world.state).orElseThrow())
        .contains(Release.CURRENT.text() + " on " + World.M1 + "; " + ahead.text() + " on " + W1);
  }

  @Test
  void nodes_of_one_release_get_no_warning() {
    world.open(World.M1);

    assertThat(MixedReleases.warning(world.state)).isEmpty();
  }

  @Test
  void an_old_copy_of_its_disk_changes_nothing_about_a_node_with_a_session() {
    world.open(W1);

    keepsAsking(OLD, 1, true);

    assertThat(shown()).isNull();
    assertThat(world.stored("w1").release()).contains(Release.CURRENT);
  }

  @Test
  void a_removed_node_hears_that_it_was_removed() {
    world.remove(world.stored("w1"));

    assertThat(asks(OLD)).isEmpty();
  }
}

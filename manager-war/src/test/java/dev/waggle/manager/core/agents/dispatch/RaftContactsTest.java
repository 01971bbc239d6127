package dev.waggle.manager.core.agents.dispatch;

import static dev.waggle.manager.core.agents.dispatch.World.node;
import static org.assertj.core.api.Assertions.assertThat;

import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.Test;

class RaftContactsTest {
  private final RaftContacts hearing = new RaftContacts();

  @Test
  void silence_is_counted_from_when_a_manager_was_last_heard() {
    hearing.onPoll(List.of(node("m1"), node("m2")), 0);
    hearing.onPoll(List.of(node("m1")), 1_000);
    hearing.onPoll(List.of(node("m1")), 2_000);
    assertThat(hearing.silences(2_500)).isEqualTo(Map.of(node("m1"), 500L, node("m2"), 2_500L));
  }

  @Test
  void a_pause_of_its_own_is_nobodys_silence() {
    hearing.onPoll(List.of(node("m1"), node("m2")), 0);
    hearing.onPoll(List.of(node("m1")), 10_000);
    assertThat(hearing.silences(10_500)).isEqualTo(Map.of(node("m1"), 500L, node("m2"), 500L));
  }

  /** Up to three heartbeats missed before the election count, so the node is probed at once. */
  @Test
  void a_new_leader_tells_its_judge_of_the_silence_before() {
    assertThat(asked(true)).isTrue();
    assertThat(asked(false)).as("the silence counts from the election on").isFalse();
  }

  private static boolean asked(boolean leading) {
    World world = new World().withManagers("m2");
    world.ready("m2");
    RaftContacts hearing = new RaftContacts();
    for (long millis = 0; millis <= 9_000; millis += 1_000) {
      hearing.onPoll(millis == 0 ? List.of(node("m1"), node("m2")) : List.of(node("m1")), millis);
    }
    world.dispatcher.newTerm(world.state, world.now);
    if (leading) {
      hearing.onElected();
    }
    hearing.reportTo(world.dispatcher, 9_000, world.now);
    world.probes.clear();
    world.pass(1_000);
    return world.probes.stream().anyMatch(probe -> probe.node().equals(node("m2")));
  }
}

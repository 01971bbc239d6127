package dev.waggle.manager.core.raft;

import static org.assertj.core.api.Assertions.assertThat;

import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;

/** Counts the messages that a healthy Raft group sends, in virtual time. */
class FewMessagesTest {
  private static final List<String> THREE = List.of("a.1", "b.1", "c.1");

  private final SimulatedGroup group = new SimulatedGroup(1, RaftTuning.DEFAULT, THREE, THREE);
  private final List<String> asked = new ArrayList<>();

  @BeforeEach
  void elect() {
    group.slowest = 1;
    pass(3_000);
    group.onTheWire((_, to, message) -> {
      if (message instanceof RaftMessage.Append) {
        asked.add(to);
      }
      return Optional.of(message);
    });
  }

  private SimulatedGroup.Member leader() {
    return group.leader().orElseThrow();
  }

  private void pass(long millis) {
    group.run(Duration.ofMillis(millis));
  }

  @Test
  void an_idle_group_sends_heartbeats_and_ticks_seldom() {
    group.all().forEach(member -> member.ticks = 0);
    pass(30_000);

    assertThat(asked).hasSize(2 * 100);
    for (SimulatedGroup.Member member : group.all()) {
      assertThat(member.ticks).isLessThanOrEqualTo(2 * 100);
      assertThat(member.node.status(Optional.empty()).silenceLimit())
          .isEqualTo(RaftTuning.DEFAULT.leaderTimeout());
    }
  }

  @Test
  void followers_learn_of_a_commit_at_the_short_interval() {
    for (int i = 0; i < 10; i++) {
      group.write(leader());
      pass(175);
      group.checkAgreement();
    }
  }
}

package dev.waggle.manager.core.raft;

import static org.assertj.core.api.Assertions.assertThat;

import java.util.ArrayList;
import java.util.List;
import java.util.Set;
import org.junit.jupiter.api.Test;

class ElectionTimerTest {
  private final AdaptiveTimeout timeout = new AdaptiveTimeout(1_500);
  private final ElectionTimer clock = new ElectionTimer("a.1", timeout, RaftRules.ALL, () -> 0);

  @Test
  void the_first_in_order_stands_at_once_and_then_later_and_later() {
    clock.onLeaderLost(10_000, 0);
    assertThat(clock.isCampaignDue(10_000)).isTrue();
    List<Long> rounds = rounds(10_000, 7);
    assertThat(rounds.get(0)).isEqualTo(300);
    assertThat(rounds.get(1)).isBetween(600L, 750L);
    assertThat(rounds.subList(2, 7)).allSatisfy(r -> assertThat(r).isBetween(1_200L, 1_500L));
    assertThat(Set.copyOf(rounds.subList(2, 7))).as("by chance").hasSizeGreaterThan(1);
  }

  @Test
  void whoever_becomes_reachable_is_asked_at_once() {
    clock.onLeaderLost(0, 0);
    long now = rounds(0, 6).stream().mapToLong(r -> r).sum();
    clock.roundStarted(now, 0);
    clock.onMoreReachable(now + 10, 1);
    assertThat(clock.isCampaignDue(now + 10 + ElectionTimer.STAGGER)).isTrue();
    assertThat(rounds(now, 1)).containsExactly(300L);
  }

  @Test
  void on_a_busy_machine_a_round_has_more_time() {
    for (long now = 1_000; now <= 3_000; now += 1_000) {
      timeout.onOwnPause(now, 1_000);
    }
    clock.onLeaderLost(3_000, 0);
    assertThat(rounds(3_000, 1)).containsExactly(600L);
  }

  private List<Long> rounds(long from, int count) {
    List<Long> rounds = new ArrayList<>();
    long now = from;
    for (int i = 0; i < count; i++) {
      clock.roundStarted(now, 0);
      long began = now;
      while (!clock.isCampaignDue(now)) {
        now++;
      }
      rounds.add(now - began);
    }
    return rounds;
  }
}

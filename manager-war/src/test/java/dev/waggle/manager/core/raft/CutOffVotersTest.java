package dev.waggle.manager.core.raft;

import static org.assertj.core.api.Assertions.assertThat;

import org.junit.jupiter.api.Test;

class CutOffVotersTest {
  private final CutOffVoters voters = new CutOffVoters(new AdaptiveTimeout(1_500));

  @Test
  void who_asks_again_and_again_seeks_a_leader() {
    assertThat(voters.onVoteRequest(1_000, "c.1")).isFalse();
    assertThat(voters.onVoteRequest(1_300, "c.1")).isFalse();
    assertThat(voters.onVoteRequest(3_200, "c.1")).isFalse();
    assertThat(voters.onVoteRequest(4_500, "c.1")).isTrue();
    assertThat(voters.onVoteRequest(5_000, "c.1")).as("a while later").isFalse();
  }

  @Test
  void so_does_one_on_a_busy_machine_whose_rounds_are_long() {
    assertThat(voters.onVoteRequest(0, "c.1")).isFalse();
    assertThat(voters.onVoteRequest(18_000, "c.1")).isFalse();
    assertThat(voters.onVoteRequest(36_000, "c.1")).isFalse();
    assertThat(voters.onVoteRequest(54_000, "c.1")).isTrue();
  }
}

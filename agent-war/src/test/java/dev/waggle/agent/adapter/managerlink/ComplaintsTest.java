package dev.waggle.agent.adapter.managerlink;

import static org.assertj.core.api.Assertions.assertThat;

import java.time.Duration;
import org.junit.jupiter.api.Test;

class ComplaintsTest {
  @Test
  void complaints_that_take_turns_are_logged_once_in_a_period() {
    Complaints complaints = new Complaints(System.getLogger("test"), Duration.ofNanos(10));

    assertThat(complaints.isNews("a is away", 0)).isTrue();
    assertThat(complaints.isNews("b has no leader", 1)).isTrue();
    assertThat(complaints.isNews("a is away", 2)).isFalse();
    assertThat(complaints.isNews("a is away", 11)).isTrue();
  }
}

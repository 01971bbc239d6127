package dev.waggle.agent.adapter.managerlink;

import static org.assertj.core.api.Assertions.assertThat;

import java.time.Duration;
import org.junit.jupiter.api.Test;

class ThrottledLogTest {
  @Test
  void complaints_that_take_turns_are_logged_once_in_a_period() {
    ThrottledLog complaints = new ThrottledLog(System.getLogger("test"), Duration.ofNanos(10));

    assertThat(complaints.shouldLog("a is away", 0)).isTrue();
    assertThat(complaints.shouldLog("b has no leader", 1)).isTrue();
    assertThat(complaints.shouldLog("a is away", 2)).isFalse();
    assertThat(complaints.shouldLog("a is away", 11)).isTrue();
  }
}

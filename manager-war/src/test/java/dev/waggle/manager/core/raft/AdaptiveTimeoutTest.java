package dev.waggle.manager.core.raft;

import static org.assertj.core.api.Assertions.assertThat;

import org.junit.jupiter.api.Test;

class AdaptiveTimeoutTest {
  private static final long MIN = 1500;

  private final AdaptiveTimeout timeout = new AdaptiveTimeout(MIN);

  @Test
  void a_quiet_machine_waits_no_longer_than_it_must() {
    for (long now = 0; now < 60_000; now += 150) {
      timeout.onOwnPause(now, 45);
      timeout.onMessageGap(now, 200);
    }
    assertThat(timeout.limit()).isEqualTo(MIN);
  }

  @Test
  void one_outage_teaches_nothing() {
    timeout.onOwnPause(20_000, 20_000);
    timeout.onMessageGap(20_000, 20_000);
    timeout.onMessageGap(21_000, 1_400);
    assertThat(timeout.limit()).isEqualTo(MIN);
  }

  @Test
  void pauses_that_are_usual_are_waited_for_three_times() {
    for (long now = 1_000; now <= 3_000; now += 1_000) {
      timeout.onMessageGap(now, 1_000 + now / 100);
    }
    assertThat(timeout.limit()).isEqualTo(3 * 1_010);
    assertThat(timeout.scaled(200)).isEqualTo(200 * 3_030 / MIN);
  }

  @Test
  void an_expected_pause_is_usual_without_having_happened() {
    timeout.setExpectedPause(400);
    assertThat(timeout.limit()).isEqualTo(MIN);
    timeout.setExpectedPause(2_000);
    timeout.onOwnPause(60_000, 45);
    assertThat(timeout.limit()).isEqualTo(6_000);
    timeout.setExpectedPause(0);
    assertThat(timeout.limit()).isEqualTo(MIN);
  }

  @Test
  void it_ends_when_the_pauses_do() {
    for (long now = 1_000; now <= 5_000; now += 1_000) {
      timeout.onOwnPause(now, 900);
    }
    assertThat(timeout.limit()).isEqualTo(2_700);
    timeout.onOwnPause(33_000, 40);
    assertThat(timeout.limit()).as("two are left").isEqualTo(MIN);
    timeout.onOwnPause(100_000, 40);
    assertThat(timeout.limit()).isEqualTo(MIN);
  }

  @Test
  void a_thread_that_always_comes_too_late_makes_it_grow_up_to_ten_times() {
    for (long now = 1_000; now <= 40_000; now += 1_000) {
      timeout.onOwnPause(now, 60_000);
    }
    assertThat(timeout.limit()).isEqualTo(10 * MIN);
  }
}

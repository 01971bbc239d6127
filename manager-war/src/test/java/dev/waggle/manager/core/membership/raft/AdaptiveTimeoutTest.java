package dev.waggle.manager.core.membership.raft;

import static org.assertj.core.api.Assertions.assertThat;

import org.junit.jupiter.api.Test;

class AdaptiveTimeoutTest {
  private static final long LEAST = 1500;

  private final AdaptiveTimeout timeout = new AdaptiveTimeout(LEAST);

  @Test
  void a_quiet_machine_waits_no_longer_than_it_must() {
    for (long now = 0; now < 60_000; now += 150) {
      timeout.stood(now, 45);
      timeout.waited(now, 200);
    }
    assertThat(timeout.limit()).isEqualTo(LEAST);
  }

  @Test
  void one_outage_teaches_nothing() {
    timeout.stood(20_000, 20_000);
    timeout.waited(20_000, 20_000);
    timeout.waited(21_000, 1_400);
    assertThat(timeout.limit()).isEqualTo(LEAST);
  }

  @Test
  void pauses_that_are_usual_are_waited_for_three_times() {
    for (long now = 1_000; now <= 3_000; now += 1_000) {
      timeout.waited(now, 1_000 + now / 100);
    }
    assertThat(timeout.limit()).isEqualTo(3 * 1_010);
    assertThat(timeout.scaled(200)).isEqualTo(200 * 3_030 / LEAST);
  }

  @Test
  void an_expected_pause_is_usual_without_having_happened() {
    timeout.expect(400);
    assertThat(timeout.limit()).isEqualTo(LEAST);
    timeout.expect(2_000);
    timeout.stood(60_000, 45);
    assertThat(timeout.limit()).isEqualTo(6_000);
    timeout.expect(0);
    assertThat(timeout.limit()).isEqualTo(LEAST);
  }

  @Test
  void it_ends_when_the_pauses_do() {
    for (long now = 1_000; now <= 5_000; now += 1_000) {
      timeout.stood(now, 900);
    }
    assertThat(timeout.limit()).isEqualTo(2_700);
    timeout.stood(33_000, 40);
    assertThat(timeout.limit()).as("two are left").isEqualTo(LEAST);
    timeout.stood(100_000, 40);
    assertThat(timeout.limit()).isEqualTo(LEAST);
  }

  @Test
  void a_thread_that_always_comes_too_late_makes_it_grow_up_to_ten_times() {
    for (long now = 1_000; now <= 40_000; now += 1_000) {
      timeout.stood(now, 60_000);
    }
    assertThat(timeout.limit()).isEqualTo(10 * LEAST);
  }
}

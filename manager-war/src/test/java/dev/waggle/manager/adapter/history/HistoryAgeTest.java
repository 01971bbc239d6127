package dev.waggle.manager.adapter.history;

import static org.assertj.core.api.Assertions.assertThat;

import java.time.Duration;
import java.time.Instant;
import org.junit.jupiter.api.Test;

class HistoryAgeTest {
  private static final Instant FIRST = Instant.parse("2026-11-20T00:00:00Z");
  private static final long DAY = Duration.ofDays(1).toNanos();

  private final HistoryAge age = new HistoryAge(Duration.ofDays(30));

  private static Instant day(long n) {
    return FIRST.plus(Duration.ofDays(n));
  }

  @Test
  void rows_go_when_they_are_thirty_days_old() {
    for (int day = 0; day <= 90; day++) {
      Instant oldest = day(Math.max(0, day - 31));
      assertThat(age.cutoff(oldest, day(day), day * DAY)).isEqualTo(day(day - 30));
    }
  }

  @Test
  void a_clock_that_is_fast_deletes_nothing_before_its_time() {
    // 30 days of history, and a clock that is a year ahead since the last start.
    for (int running = 0; running <= 30; running++) {
      Instant horizon = age.cutoff(day(running), day(30 + 365 + running), running * DAY);
      assertThat(horizon).as("after %d days", running).isEqualTo(day(running));
    }
  }

  @Test
  void rows_of_a_clock_that_was_far_behind_do_not_keep_the_others() {
    Instant withoutClock = Instant.EPOCH;
    assertThat(age.cutoff(withoutClock, day(40), 0)).isEqualTo(withoutClock);
    assertThat(age.cutoff(withoutClock, day(40), DAY)).isAfter(withoutClock);
    assertThat(age.cutoff(day(0), day(41), DAY)).isEqualTo(day(0));
    assertThat(age.cutoff(day(0), day(42), 2 * DAY)).isEqualTo(day(1));
  }
}

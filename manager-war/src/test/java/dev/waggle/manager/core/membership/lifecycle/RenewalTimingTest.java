package dev.waggle.manager.core.membership.lifecycle;

import static org.assertj.core.api.Assertions.assertThat;

import dev.waggle.manager.core.membership.lifecycle.RenewalTiming.Overdue;
import java.time.Duration;
import org.junit.jupiter.api.Test;

class RenewalTimingTest {
  private static final long SECOND = 1_000_000_000L;
  // A monotonic clock may start at any value, even just before overflow.
  private static final long START = Long.MAX_VALUE - 5 * SECOND;

  private final RenewalTiming timing = new RenewalTiming();

  private boolean isDueAfter(long seconds) {
    return timing.isDue(START + seconds * SECOND);
  }

  @Test
  void it_is_due_when_its_part_of_the_life_is_over_and_not_before() {
    timing.onCertificate(START, Duration.ofDays(60));

    assertThat(isDueAfter(Duration.ofDays(60).toSeconds() - 1)).isFalse();
    assertThat(isDueAfter(Duration.ofDays(60).toSeconds())).isTrue();
  }

  @Test
  void failures_put_it_off_from_five_seconds_to_an_hour() {
    timing.onCertificate(START, Duration.ZERO);
    long at = 0;
    for (long pause : new long[] {5, 10, 20, 40, 80, 160, 320, 640, 1280, 2560, 3600, 3600}) {
      timing.onFailure(START + at * SECOND);
      assertThat(isDueAfter(at + pause - 1)).as("after %d s", pause).isFalse();
      assertThat(isDueAfter(at + pause)).isTrue();
      at += pause;
    }
  }

  @Test
  void another_role_is_due_at_once_and_put_off_five_seconds_at_most() {
    timing.onCertificate(START, Duration.ofDays(60));
    timing.markUrgent(START);
    assertThat(isDueAfter(0)).isTrue();
    for (int i = 0; i < 20; i++) {
      timing.onFailure(START);
      timing.markUrgent(START);
      assertThat(isDueAfter(0)).as("said again it changes nothing").isFalse();
      assertThat(isDueAfter(5)).isTrue();
    }
    timing.onCertificate(START, Duration.ofDays(60));
    assertThat(isDueAfter(5)).isFalse();
  }

  @Test
  void without_a_certificate_nothing_is_due() {
    timing.markUrgent(START);
    timing.cancel();

    assertThat(isDueAfter(10)).isFalse();
  }

  @Test
  void the_wall_clock_is_heard_once_an_hour() {
    timing.onCertificate(START, Duration.ofDays(60));
    timing.onOverdue(START, Overdue.OLD);
    assertThat(isDueAfter(0)).isTrue();

    timing.onCertificate(START, Duration.ofDays(60));
    timing.onOverdue(START + 3599 * SECOND, Overdue.OLD);
    assertThat(isDueAfter(3599)).as("it said so of the one before, too: it may be wrong").isFalse();
    timing.onOverdue(START + 3600 * SECOND, Overdue.OLD);
    assertThat(isDueAfter(3600)).isTrue();
  }

  @Test
  void a_clock_that_jumped_ahead_and_back_is_heard_both_times() {
    timing.onOverdue(START, Overdue.EXPIRED);
    timing.onCertificate(START, Duration.ofDays(60));
    timing.onOverdue(START + SECOND, Overdue.NOT_YET_VALID);
    assertThat(isDueAfter(1)).isTrue();
  }

  @Test
  void a_node_that_is_cut_off_by_its_certificate_asks_every_five_seconds_at_least() {
    timing.onCertificate(START, Duration.ZERO);
    timing.onOverdue(START, Overdue.EXPIRED);
    for (int i = 0; i < 20; i++) {
      timing.onFailure(START);
      assertThat(isDueAfter(5)).isTrue();
    }
    timing.onUnusable(START);
    assertThat(isDueAfter(5)).as("one check of the new certificate may have timed out").isTrue();
    for (int i = 0; i < 20; i++) {
      timing.onUnusable(START);
    }
    assertThat(isDueAfter(3599)).as("what cannot be used costs the managers a write").isFalse();
  }

  @Test
  void who_hears_of_another_epoch_only_waits_a_minute_for_its_own() {
    timing.onCertificate(START, Duration.ZERO);
    assertThat(timing.onlyOtherEpochAnswers(START)).isFalse();
    assertThat(timing.onlyOtherEpochAnswers(START + 59 * SECOND)).isFalse();
    assertThat(timing.onlyOtherEpochAnswers(START + 60 * SECOND)).isTrue();

    timing.onCertificate(START, Duration.ZERO);
    assertThat(timing.onlyOtherEpochAnswers(START + 60 * SECOND)).isFalse();
  }
}

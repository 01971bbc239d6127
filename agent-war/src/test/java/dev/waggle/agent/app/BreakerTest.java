package dev.waggle.agent.app;

import static dev.waggle.agent.app.Breaker.DELAY_MILLIS;
import static dev.waggle.agent.app.Breaker.FAILURES;
import static dev.waggle.agent.app.EngineCalls.STUCK_MILLIS;
import static dev.waggle.agent.app.EngineCalls.TRIAL_MILLIS;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import dev.waggle.agent.adapter.engine.EngineFailure;
import dev.waggle.agent.core.task.StepOutcome;
import java.util.concurrent.CancellationException;
import java.util.function.LongSupplier;
import java.util.function.Supplier;
import org.junit.jupiter.api.Test;

/** The breaker as a shared server applies it. A nested call stands for a concurrent one. */
class BreakerTest {
  private long now = -1_000_000;
  private long breakerAhead;
  private final EngineCalls calls = calls(() -> now + breakerAhead, () -> now);

  static EngineCalls calls() {
    return calls(Guards::nowMillis, Guards::nowMillis);
  }

  private static EngineCalls calls(LongSupplier breakerMillis, LongSupplier millis) {
    return new EngineCalls(
        Guards.around(Breaker.class, new EngineBreaker(), breakerMillis), millis);
  }

  @Test
  void a_success_resets_the_count() {
    fail(FAILURES - 1, "no room");
    succeed();
    fail(FAILURES - 1, "no room");
    assertThat(calls.trouble()).isEmpty();
    assertClosed();
  }

  @Test
  void after_the_delay_one_trial_runs_alone_and_closes_the_breaker() {
    open();
    now += DELAY_MILLIS - 1;
    assertRejected("no room");
    now++;
    during(
        1,
        () -> {
          now += 8 * DELAY_MILLIS;
          assertRejected("no room");
          assertThat(calls.trouble()).contains("no room");
        });
    assertThat(calls.trouble()).isEmpty();
    assertClosed();
  }

  @Test
  void only_the_annotation_counts_failures() {
    EngineCalls unbroken = new EngineCalls(Supplier::get, () -> now);
    for (int i = 0; i < 3 * FAILURES; i++) {
      unbroken.call(() -> {
        throw EngineFailure.temporary("reset");
      });
    }

    assertThat(unbroken.trouble()).isEmpty();
    assertThat(unbroken.call(StepOutcome::done)).isEqualTo(StepOutcome.done());
  }

  @Test
  void the_node_reports_trouble_once_the_breaker_has_rejected_a_call() {
    open();

    assertThat(calls.trouble()).contains("no room");
  }

  @Test
  void one_old_failure_holds_up_no_later_call() {
    fail(1, "reset");
    now += DELAY_MILLIS;
    assertClosed();
  }

  @Test
  void a_late_failure_does_not_renew_expired_trouble() {
    calls.call(() -> {
      open();
      now += 2 * DELAY_MILLIS;
      throw EngineFailure.temporary("late");
    });
    assertThat(calls.trouble()).isEmpty();
  }

  @Test
  void a_failed_trial_opens_the_breaker_again() {
    open();
    now += DELAY_MILLIS;
    fail(1, "still none");
    assertRejected("still none");
    now += DELAY_MILLIS;
    breakerAhead = -1; // now only the breaker itself can reject
    assertRejected("still none");
    now++;
    succeed();
  }

  @Test
  void the_delay_after_a_failed_trial_holds_if_the_breaker_half_opens_early() {
    open();
    now += DELAY_MILLIS;
    fail(1, "still none");
    breakerAhead = DELAY_MILLIS;
    now += DELAY_MILLIS - 1;
    assertRejected("still none");
    now++;
    succeed();
  }

  @Test
  void a_cancelled_trial_is_followed_by_another() {
    open();
    now += DELAY_MILLIS;
    cancel();
    fail(1, "still none");
    assertRejected("still none");
  }

  @Test
  void a_slow_trial_blocks_others_for_a_minute_only() {
    open();
    now += DELAY_MILLIS;
    during(
        1,
        () -> {
          now += TRIAL_MILLIS - 1;
          assertRejected("no room");
          now++;
          assertThat(calls.trouble()).isEmpty();
          during(1, () -> assertRejected("no room"));
        });
  }

  @Test
  void a_late_failure_does_not_change_the_reason() {
    calls.call(() -> {
      open();
      throw EngineFailure.temporary("late");
    });
    assertRejected("no room");
  }

  @Test
  void a_late_success_does_not_close_the_breaker() {
    during(1, this::open);
    assertThat(calls.trouble()).contains("no room");
    assertRejected("no room");
  }

  @Test
  void the_trouble_expires_if_no_task_tries() {
    open();
    now += 2 * DELAY_MILLIS - 1;
    assertThat(calls.trouble()).isPresent();
    now++;
    assertThat(calls.trouble()).isEmpty();
  }

  @Test
  void many_calls_without_progress_are_trouble_until_one_succeeds() {
    during(
        FAILURES,
        () -> {
          now += STUCK_MILLIS - 1;
          assertThat(calls.trouble()).isEmpty();
          now++;
          assertThat(calls.trouble())
              .contains("it has not created or started any of 6 pending containers for a minute");
          succeed();
          assertThat(calls.trouble()).isEmpty();
        });
  }

  @Test
  void a_few_slow_calls_are_no_trouble() {
    during(
        FAILURES - 1,
        () -> {
          now += 9 * STUCK_MILLIS;
          assertThat(calls.trouble()).isEmpty();
        });
  }

  private void fail(int times, String error) {
    for (int i = 0; i < times; i++) {
      calls.call(() -> {
        throw EngineFailure.temporary(error);
      });
    }
  }

  private void cancel() {
    assertThatThrownBy(() ->
            calls.call(() -> {
              throw new CancellationException();
            }))
        .isInstanceOf(CancellationException.class);
  }

  private void open() {
    fail(FAILURES, "no room");
    assertRejected("no room");
  }

  private void succeed() {
    during(1, () -> {});
  }

  private void assertClosed() {
    during(2, () -> {});
  }

  private void assertRejected(String reason) {
    assertThat(calls.call(StepOutcome::done)).isEqualTo(StepOutcome.temporary(reason));
  }

  /** Runs the check while so many calls are pending. They must be admitted, and then succeed. */
  private void during(int pending, Runnable check) {
    if (pending == 0) {
      check.run();
      return;
    }
    StepOutcome outcome =
        calls.call(() -> {
          during(pending - 1, check);
          return StepOutcome.done();
        });
    assertThat(outcome).isEqualTo(StepOutcome.done());
  }
}

package dev.waggle.node;

import static org.assertj.core.api.Assertions.assertThat;

import java.time.Duration;
import java.util.concurrent.Semaphore;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicInteger;
import org.junit.jupiter.api.Test;

class RecheckTest {
  private static final Duration SHORT = Duration.ofMillis(1);
  private static final Duration NEVER = Duration.ofDays(1);

  private final Semaphore runs = new Semaphore(0);
  private final AtomicInteger unsettled = new AtomicInteger(4);

  private boolean check() {
    runs.release();
    return unsettled.getAndDecrement() <= 0;
  }

  private void runsExactly(int times) throws InterruptedException {
    assertThat(runs.tryAcquire(times, 1, TimeUnit.MINUTES)).isTrue();
    assertThat(runs.tryAcquire(50, TimeUnit.MILLISECONDS)).isFalse();
  }

  @Test
  void it_runs_until_it_is_settled_and_twice_for_an_event() throws InterruptedException {
    try (Recheck recheck = new Recheck("check", this::check, SHORT, NEVER)) {
      recheck.start();
      runsExactly(5);
      recheck.wake();
      runsExactly(2);
    }
  }

  @Test
  void a_settled_check_still_runs_now_and_then() throws InterruptedException {
    try (Recheck recheck = new Recheck("check", this::check, SHORT, SHORT)) {
      recheck.start();
      assertThat(runs.tryAcquire(10, 1, TimeUnit.MINUTES)).isTrue();
    }
  }
}

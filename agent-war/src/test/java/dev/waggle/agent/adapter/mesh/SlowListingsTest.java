package dev.waggle.agent.adapter.mesh;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import java.time.Duration;
import java.util.Optional;
import java.util.concurrent.Semaphore;
import java.util.concurrent.atomic.AtomicLong;
import org.junit.jupiter.api.Test;

class SlowListingsTest {
  private final Semaphore mayEnd = new Semaphore(0);
  private final AtomicLong begun = new AtomicLong();
  private final AtomicLong nanos = new AtomicLong();
  private final SlowListings<Long> listings = new SlowListings<>(nanos::get);
  private volatile Duration takes = Duration.ZERO;

  private Optional<Long> poll() {
    return listings.poll(() -> {
      long number = begun.incrementAndGet();
      mayEnd.acquireUninterruptibly();
      nanos.addAndGet(takes.toNanos());
      return number;
    });
  }

  private long next() {
    return await()
        .atMost(Duration.ofSeconds(60))
        .until(this::poll, Optional::isPresent)
        .orElseThrow();
  }

  @Test
  void a_long_listing_is_followed_by_a_long_pause() {
    takes = Duration.ofSeconds(4);
    mayEnd.release(9);
    assertThat(next()).isOne();

    nanos.addAndGet(Duration.ofSeconds(199).toNanos());
    await().during(Duration.ofMillis(100)).until(() -> poll().isEmpty());
    nanos.addAndGet(Duration.ofSeconds(1).toNanos());
    assertThat(next()).isEqualTo(2);
  }

  @Test
  void nobody_waits_for_a_listing_and_the_next_begins_a_minute_after_its_end() {
    assertThat(poll()).isEmpty();
    assertThat(poll()).isEmpty();
    mayEnd.release(9);
    assertThat(next()).isOne();

    nanos.set(Duration.ofSeconds(59).toNanos());
    await().during(Duration.ofMillis(100)).until(() -> poll().isEmpty());
    nanos.set(Duration.ofSeconds(60).toNanos());
    assertThat(next()).isEqualTo(2);
  }
}

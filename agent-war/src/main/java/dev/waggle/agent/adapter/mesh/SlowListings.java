package dev.waggle.agent.adapter.mesh;

import dev.waggle.node.Threads;
import java.time.Duration;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.function.LongSupplier;
import java.util.function.Supplier;

/**
 * Lists a large kernel table in the background, because that takes seconds and load balancer
 * updates must not wait. Confined to one thread.
 */
final class SlowListings<T> {
  private static final Duration PAUSE = Duration.ofMinutes(1);
  private static final Duration LONGEST_PAUSE = Duration.ofMinutes(10);

  /** The pause is this multiple of the listing's duration, within the limits above. */
  private static final int PAUSE_FACTOR = 50;

  private final LongSupplier nanos;
  private Optional<CompletableFuture<T>> running = Optional.empty();
  private volatile long tookNanos;
  private long dueNanos;

  SlowListings(LongSupplier nanos) {
    this.nanos = nanos;
    dueNanos = nanos.getAsLong();
  }

  /** Returns a listing that has finished since the last call, or starts a new one if due. */
  Optional<T> poll(Supplier<T> list) {
    Optional<CompletableFuture<T>> ended = running.filter(CompletableFuture::isDone);
    if (ended.isPresent()) {
      running = Optional.empty();
      long pause = Math.min(PAUSE_FACTOR * tookNanos, LONGEST_PAUSE.toNanos());
      dueNanos = nanos.getAsLong() + Math.max(PAUSE.toNanos(), pause);
    } else if (running.isEmpty() && nanos.getAsLong() - dueNanos >= 0) {
      running =
          Optional.of(
              CompletableFuture.supplyAsync(
                  () -> timed(list), Threads.perTask("waggle-network-list")));
    }
    return ended.filter(one -> !one.isCompletedExceptionally()).map(CompletableFuture::join);
  }

  private T timed(Supplier<T> list) {
    long start = nanos.getAsLong();
    try {
      return list.get();
    } finally {
      tookNanos = nanos.getAsLong() - start;
    }
  }
}

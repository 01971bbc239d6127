package dev.waggle.agent.app;

import java.time.Duration;
import java.util.ArrayDeque;
import java.util.Deque;
import java.util.Optional;
import java.util.concurrent.TimeUnit;
import java.util.function.LongSupplier;
import java.util.function.Supplier;

/**
 * Limits how many containers the engine creates or starts at once. Both are CPU-bound, so more of
 * them than CPUs only slow each other down (measured: 10% more CPU time each; Docker's swarm has no
 * limit). A start may also wait for I/O, such as a slow volume. So extra starts are admitted while
 * CPUs are idle, and a slow start stops counting towards the limit. Thread-safe.
 */
final class StartLimiter {
  /** How often a waiting start checks the processors. */
  static final Duration SAMPLE_INTERVAL = Duration.ofMillis(250);

  private static final double NANOS_PER_PROCESSOR = 1e9;

  /** CPUs count as idle if their summed idle time exceeds half of the sample interval. */
  private static final int IDLE_SHARE = 2;

  /** A permit that is older than this does not count any more. */
  static final Duration TIMEOUT = Duration.ofSeconds(5);

  private final int maxStarts;
  private final Supplier<Duration> idleTime;
  private final LongSupplier nanoTime;
  private final Deque<Permit> permits = new ArrayDeque<>(); // oldest first
  private int waiting;
  private long sampledAt;
  private Duration sampledIdle = Duration.ZERO;

  /**
   * @param idleTime the total idle time of all CPUs so far; never decreases
   */
  StartLimiter(int maxStarts, Supplier<Duration> idleTime) {
    this(maxStarts, idleTime, System::nanoTime);
  }

  StartLimiter(int maxStarts, Supplier<Duration> idleTime, LongSupplier nanoTime) {
    this.maxStarts = maxStarts;
    this.idleTime = idleTime;
    this.nanoTime = nanoTime;
  }

  /**
   * Returns the limit: the node's share of CPUs, rounded up. The share keeps several nodes on one
   * machine from each using the whole machine's limit.
   *
   * @param processors the machine's CPU count
   * @param nanoCpus the node's share; empty for all CPUs, in which case the limit is at least two
   */
  static int maxStarts(int processors, Optional<Long> nanoCpus) {
    return nanoCpus
        .map(share -> (int) Math.min(processors, Math.ceil(share / NANOS_PER_PROCESSOR)))
        .orElse(Math.max(2, processors));
  }

  /** The permission for one create or start. */
  final class Permit {
    private final long startNanos = nanoTime.getAsLong();

    private Permit() {}

    void release() {
      remove(this);
    }
  }

  /** Blocks until a permit is available. An interrupted caller gets none. */
  synchronized Permit acquire() throws InterruptedException {
    if (permits.size() >= maxStarts) {
      await();
    }
    Permit permit = new Permit();
    permits.addLast(permit);
    return permit;
  }

  synchronized int waiting() {
    return waiting;
  }

  private synchronized void remove(Permit permit) {
    permits.remove(permit);
    notifyAll();
  }

  private void await() throws InterruptedException {
    if (waiting == 0) {
      sample();
    }
    waiting++;
    try {
      while (permits.size() >= maxStarts && !processorsIdle()) {
        if (nanoTime.getAsLong() - permits.getFirst().startNanos >= TIMEOUT.toNanos()) {
          permits.removeFirst();
        } else {
          TimeUnit.NANOSECONDS.timedWait(this, SAMPLE_INTERVAL.toNanos());
        }
      }
    } finally {
      waiting--;
    }
  }

  /** Admits one extra start per sample, so that the next sample sees its load. */
  private boolean processorsIdle() {
    long elapsed = nanoTime.getAsLong() - sampledAt;
    if (elapsed < SAMPLE_INTERVAL.toNanos()) {
      return false;
    }
    Duration before = sampledIdle;
    sample();
    return sampledIdle.minus(before).toNanos() > elapsed / IDLE_SHARE;
  }

  private void sample() {
    sampledAt = nanoTime.getAsLong();
    sampledIdle = idleTime.get();
  }
}

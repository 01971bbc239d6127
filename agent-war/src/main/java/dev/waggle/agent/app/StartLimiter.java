package dev.waggle.agent.app;

import java.time.Duration;
import java.util.ArrayDeque;
import java.util.Deque;
import java.util.Optional;
import java.util.concurrent.TimeUnit;
import java.util.function.LongSupplier;
import java.util.function.Supplier;

/**
 * Limits how many containers the engine makes or starts at once. Both are work for processors: more
 * of them than the node has processors only delay each other (a tenth more processor time for each,
 * measured; Docker's own swarm starts all at once). A start may also wait for something else, such
 * as a volume on a slow disk: more begin while processors are idle, and a start that takes long
 * does not count any more. Thread-safe.
 */
final class StartLimiter {
  /** How often a waiting start checks the processors. */
  static final Duration GLANCE = Duration.ofMillis(250);

  private static final double NANOS_PER_PROCESSOR = 1e9;

  /** Idle for half a glance: of one processor, whatever their number. */
  private static final int IDLE_SHARE = 2;

  /** A permit that is older than this does not count any more. */
  static final Duration PATIENCE = Duration.ofSeconds(5);

  private final int atOnce;
  private final Supplier<Duration> idle;
  private final LongSupplier nanoTime;
  private final Deque<Permit> underWay = new ArrayDeque<>(); // oldest first
  private int waiting;
  private long sampledAt;
  private Duration idleThen = Duration.ZERO;

  /**
   * @param idle what the processors have stood idle so far, together; never falls
   */
  StartLimiter(int atOnce, Supplier<Duration> idle) {
    this(atOnce, idle, System::nanoTime);
  }

  StartLimiter(int atOnce, Supplier<Duration> idle, LongSupplier nanoTime) {
    this.atOnce = atOnce;
    this.idle = idle;
    this.nanoTime = nanoTime;
  }

  /**
   * How many may be under way at once: one for each processor of the node's, rounded up. Without a
   * share, nodes on one machine would each start as many as the whole of it can bear.
   *
   * @param processors of the machine
   * @param nanoCpus the node's share of them; empty for all, which count as two at least
   */
  static int atOnce(int processors, Optional<Long> nanoCpus) {
    return nanoCpus
        .map(share -> (int) Math.min(processors, Math.ceil(share / NANOS_PER_PROCESSOR)))
        .orElse(Math.max(2, processors));
  }

  /** One action under way. */
  final class Permit {
    private final long began = nanoTime.getAsLong();

    private Permit() {}

    void end() {
      ended(this);
    }
  }

  /**
   * Waits until the caller may begin.
   *
   * @throws InterruptedException if the caller is to wait no longer; it has no permit then
   */
  synchronized Permit take() throws InterruptedException {
    if (underWay.size() >= atOnce) {
      await();
    }
    Permit permit = new Permit();
    underWay.addLast(permit);
    return permit;
  }

  /** How many wait for a permit. */
  synchronized int waiting() {
    return waiting;
  }

  private synchronized void ended(Permit permit) {
    underWay.remove(permit);
    notifyAll();
  }

  private void await() throws InterruptedException {
    if (waiting == 0) {
      sample();
    }
    waiting++;
    try {
      while (underWay.size() >= atOnce && !processorsIdle()) {
        if (nanoTime.getAsLong() - underWay.getFirst().began >= PATIENCE.toNanos()) {
          underWay.removeFirst();
        } else {
          TimeUnit.NANOSECONDS.timedWait(this, GLANCE.toNanos());
        }
      }
    } finally {
      waiting--;
    }
  }

  /** Each glance lets one begin: what it does to the processors is seen by the next. */
  private boolean processorsIdle() {
    long past = nanoTime.getAsLong() - sampledAt;
    if (past < GLANCE.toNanos()) {
      return false;
    }
    Duration before = idleThen;
    sample();
    return idleThen.minus(before).toNanos() > past / IDLE_SHARE;
  }

  private void sample() {
    sampledAt = nanoTime.getAsLong();
    idleThen = idle.get();
  }
}

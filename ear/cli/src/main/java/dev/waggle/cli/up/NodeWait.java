package dev.waggle.cli.up;

import dev.waggle.cli.command.Failure;
import java.lang.management.ManagementFactory;
import java.lang.management.OperatingSystemMXBean;
import java.time.Duration;
import java.util.List;
import java.util.function.Consumer;
import java.util.function.LongSupplier;

/**
 * Waits for nodes as long as they make progress: their state changes, or they use CPU time. A fixed
 * timeout would fail on a busy machine.
 */
final class NodeWait {
  static final Duration STILL = Duration.ofSeconds(120);

  private static final Duration STEP = Duration.ofMillis(200);
  private static final Duration FIRST_SAID = Duration.ofSeconds(15);
  private static final Duration LONGEST = Duration.ofMinutes(60);
  private static final int BUSY_TIMES = 5;

  /** The CPU time per node that counts as progress. An idle node uses it in 150 s. */
  private static final Duration WORK = Duration.ofSeconds(4);

  /** Returns the text that follows "waiting for", or an empty string if the condition holds. */
  interface Check {
    String missing() throws InterruptedException;
  }

  private final Duration still;
  private final LongSupplier work;
  private final Consumer<String> progress;

  NodeWait(List<UpNode> nodes, Consumer<String> progress) {
    this(STILL, () -> work(nodes), progress);
  }

  /**
   * @param work a counter that changes when the nodes have used CPU time
   */
  NodeWait(Duration still, LongSupplier work, Consumer<String> progress) {
    this.still = still;
    this.work = work;
    this.progress = progress;
  }

  private static long work(List<UpNode> nodes) {
    Duration used = nodes.stream().map(UpNode::processorTime).reduce(Duration.ZERO, Duration::plus);
    return used.dividedBy(nodes.size()).dividedBy(WORK);
  }

  /** Waits until nothing is missing, and fails if progress stops. */
  void until(Check check) throws InterruptedException {
    String missing = tryFor(still, check);
    if (!missing.isEmpty()) {
      throw new Failure("timed out waiting for " + missing);
    }
  }

  /** As {@link #until}, but returns what is still missing instead of failing. */
  String tryFor(Duration timeout, Check check) throws InterruptedException {
    long began = System.nanoTime();
    long moved = began;
    long saysAt = began + FIRST_SAID.toNanos();
    String last = "";
    while (true) {
      String missing = check(check);
      if (missing.isEmpty()) {
        return missing;
      }
      long now = System.nanoTime();
      String signs = missing + work.getAsLong();
      if (!signs.equals(last)) {
        last = signs;
        moved = now;
      }
      if (now - moved > timeout.toNanos() * (isBusy() ? BUSY_TIMES : 1)
          || now - began > LONGEST.toNanos()) {
        return missing;
      }
      if (now > saysAt) {
        saysAt = now + (now - began); // the interval doubles
        progress.accept("waiting for " + missing);
      }
      Thread.sleep(STEP.toMillis());
    }
  }

  /** On an overloaded machine, a starting node gets hardly more CPU time than an idle one. */
  private static boolean isBusy() {
    OperatingSystemMXBean system = ManagementFactory.getOperatingSystemMXBean();
    return system.getSystemLoadAverage() > 2 * system.getAvailableProcessors();
  }

  private static String check(Check check) throws InterruptedException {
    try {
      return check.missing();
    } catch (Failure e) {
      if (!e.temporary) {
        throw e;
      }
      return "an answer (" + e.getMessage() + ")";
    }
  }
}

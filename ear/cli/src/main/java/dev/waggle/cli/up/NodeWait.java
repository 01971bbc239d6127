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
  static final Duration STALL_TIMEOUT = Duration.ofSeconds(120);

  private static final Duration POLL = Duration.ofMillis(200);
  private static final Duration FIRST_REPORT = Duration.ofSeconds(15);
  private static final Duration MAX_WAIT = Duration.ofMinutes(60);
  private static final int BUSY_FACTOR = 5;

  /** The CPU time per node that counts as progress. An idle node uses it in 150 s. */
  private static final Duration CPU_UNIT = Duration.ofSeconds(4);

  /** Returns the text that follows "waiting for", or an empty string if the condition holds. */
  interface Check {
    String missing() throws InterruptedException;
  }

  private final Duration stallTimeout;
  private final LongSupplier cpuUnits;
  private final Consumer<String> progress;

  NodeWait(List<UpNode> nodes, Consumer<String> progress) {
    this(STALL_TIMEOUT, () -> cpuUnits(nodes), progress);
  }

  /**
   * @param cpuUnits a counter that changes when the nodes have used CPU time
   */
  NodeWait(Duration stallTimeout, LongSupplier cpuUnits, Consumer<String> progress) {
    this.stallTimeout = stallTimeout;
    this.cpuUnits = cpuUnits;
    this.progress = progress;
  }

  private static long cpuUnits(List<UpNode> nodes) {
    Duration used = nodes.stream().map(UpNode::processorTime).reduce(Duration.ZERO, Duration::plus);
    return used.dividedBy(nodes.size()).dividedBy(CPU_UNIT);
  }

  /** Waits until nothing is missing, and fails if progress stops. */
  void until(Check check) throws InterruptedException {
    String missing = tryFor(stallTimeout, check);
    if (!missing.isEmpty()) {
      throw new Failure("timed out waiting for " + missing);
    }
  }

  /** As {@link #until}, but returns what is still missing instead of failing. */
  String tryFor(Duration timeout, Check check) throws InterruptedException {
    long start = System.nanoTime();
    long progressAt = start;
    long reportAt = start + FIRST_REPORT.toNanos();
    String last = "";
    while (true) {
      String missing = check(check);
      if (missing.isEmpty()) {
        return missing;
      }
      long now = System.nanoTime();
      String state = missing + cpuUnits.getAsLong();
      if (!state.equals(last)) {
        last = state;
        progressAt = now;
      }
      if (now - progressAt > timeout.toNanos() * (isBusy() ? BUSY_FACTOR : 1)
          || now - start > MAX_WAIT.toNanos()) {
        return missing;
      }
      if (now > reportAt) {
        reportAt = now + (now - start); // the interval doubles
        progress.accept("waiting for " + missing);
      }
      Thread.sleep(POLL);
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

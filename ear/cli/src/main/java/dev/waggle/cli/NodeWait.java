package dev.waggle.cli;

import dev.waggle.cli.SwarmApi.Refused;
import dev.waggle.cli.SwarmApi.Silent;
import dev.waggle.up.CannotStart;
import java.lang.management.ManagementFactory;
import java.lang.management.OperatingSystemMXBean;
import java.time.Duration;
import java.util.List;
import java.util.function.Consumer;
import java.util.function.LongSupplier;

/**
 * Waits for nodes for as long as anything moves, since nobody knows how long a busy machine takes:
 * what is waited for changes, or the nodes use processor time as one does that starts. Says now and
 * then for what.
 */
final class NodeWait {
  /** Nothing moves for so long: it will not come. */
  static final Duration STILL = Duration.ofSeconds(120);

  private static final Duration STEP = Duration.ofMillis(200);
  private static final Duration FIRST_SAID = Duration.ofSeconds(15);
  private static final Duration LONGEST = Duration.ofMinutes(60);
  private static final int BUSY_TIMES = 5;

  /** So much of the processors on average; a node with nothing to do uses it in 150 s. */
  private static final Duration WORK = Duration.ofSeconds(4);

  /** What is still missing, as in "waiting for …"; empty when it is there. */
  interface Check {
    String missing() throws Refused, InterruptedException;
  }

  private final Duration still;
  private final LongSupplier work;
  private final Consumer<String> progress;

  /**
   * @param progress takes one line now and then
   */
  NodeWait(List<UpNode> nodes, Consumer<String> progress) {
    this(STILL, () -> work(nodes), progress);
  }

  /**
   * @param work another number whenever there was some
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

  /**
   * Returns when it is there.
   *
   * @throws CannotStart if nothing moves any more
   */
  void until(Check check) throws Refused, InterruptedException {
    String missing = tryFor(still, check);
    if (!missing.isEmpty()) {
      throw new CannotStart("timed out waiting for " + missing);
    }
  }

  /**
   * As {@link #until}, for what one can go on without.
   *
   * @return what is still missing after nothing has moved for {@code patience}; empty if all is
   *     there
   */
  String tryFor(Duration patience, Check check) throws Refused, InterruptedException {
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
      if (now - moved > patience.toNanos() * (isBusy() ? BUSY_TIMES : 1)
          || now - began > LONGEST.toNanos()) {
        return missing;
      }
      if (now > saysAt) {
        saysAt = now + (now - began); // later and later
        progress.accept("waiting for " + missing);
      }
      Thread.sleep(STEP.toMillis());
    }
  }

  /**
   * More wants to run than twice what can: a node that starts moves hardly more than an idle one.
   */
  private static boolean isBusy() {
    OperatingSystemMXBean system = ManagementFactory.getOperatingSystemMXBean();
    return system.getSystemLoadAverage() > 2 * system.getAvailableProcessors();
  }

  private static String check(Check check) throws Refused, InterruptedException {
    try {
      return check.missing();
    } catch (Silent e) {
      return "an answer (" + e.getMessage() + ")";
    }
  }
}

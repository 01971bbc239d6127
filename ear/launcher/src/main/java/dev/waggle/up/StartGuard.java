package dev.waggle.up;

import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.concurrent.TimeUnit;

/**
 * Ends a server that came up without its node. Payara Micro calls itself ready and lives on though
 * a WAR could not be deployed, and then no code of the WAR is there to end it.
 */
final class StartGuard {
  private static final Duration SOCKET_TIMEOUT = Duration.ofSeconds(30);
  private static final Duration STEP = Duration.ofMillis(100);

  /** A server without its node has no use for so much of the processors within the limit. */
  private static final Duration WORK = Duration.ofSeconds(1);

  private final Path data;
  private final Duration limit;

  StartGuard(Path data, Duration limit) {
    this.data = data;
    this.limit = limit;
  }

  /**
   * To be called on the thread that is going to start the server.
   *
   * @param data the node's data directory
   */
  static void watch(Path data) {
    Thread starter = Thread.currentThread();
    StartGuard guard = new StartGuard(data, SOCKET_TIMEOUT);
    Thread thread = new Thread(() -> guard.exitIfClosed(starter), "start-guard");
    thread.setDaemon(true);
    thread.start();
  }

  private void exitIfClosed(Thread starter) {
    try {
      if (!opensItsSocket(starter)) {
        Console.say(
            "the server runs, but the node in it did not start; see "
                + data.resolve("log/server.0.log"));
        System.exit(1);
      }
    } catch (InterruptedException e) {
      Thread.currentThread().interrupt();
    }
  }

  /**
   * Waits until the starting thread has ended, which is after all deployments, and then for the
   * node's socket, as long as this process works on it: a busy machine lets it wait.
   *
   * @return whether it is there in time
   */
  boolean opensItsSocket(Thread starter) throws InterruptedException {
    starter.join();
    long moved = System.nanoTime();
    Duration worked = processorTime();
    while (!Files.exists(data.resolve("waggle.sock"))) {
      if (processorTime().minus(worked).compareTo(WORK) > 0) {
        worked = processorTime();
        moved = System.nanoTime();
      }
      if (System.nanoTime() - moved > limit.toNanos()) {
        return false;
      }
      TimeUnit.NANOSECONDS.sleep(STEP.toNanos());
    }
    return true;
  }

  private static Duration processorTime() {
    return ProcessHandle.current().info().totalCpuDuration().orElse(Duration.ZERO);
  }
}

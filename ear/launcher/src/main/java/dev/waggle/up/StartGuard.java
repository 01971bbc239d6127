package dev.waggle.up;

import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;

/**
 * Exits the JVM if the server started but the node did not. Payara Micro reports ready and keeps
 * running when a WAR fails to deploy, and no code of that WAR can then stop it.
 */
final class StartGuard {
  private static final Duration SOCKET_TIMEOUT = Duration.ofSeconds(30);
  private static final Duration POLL = Duration.ofMillis(100);

  /** CPU time that counts as progress. An idle server uses less than this within the timeout. */
  private static final Duration PROGRESS_CPU_TIME = Duration.ofSeconds(1);

  private final Path data;
  private final Duration limit;

  StartGuard(Path data, Duration limit) {
    this.data = data;
    this.limit = limit;
  }

  /** Starts watching. Must be called on the thread that will start the server. */
  static void watch(Path data) {
    Thread starter = Thread.currentThread();
    StartGuard guard = new StartGuard(data, SOCKET_TIMEOUT);
    Thread thread = new Thread(() -> guard.exitIfNoSocket(starter), "start-guard");
    thread.setDaemon(true);
    thread.start();
  }

  private void exitIfNoSocket(Thread starter) {
    try {
      if (!awaitSocket(starter)) {
        Console.print(
            "the server runs, but the node in it did not start; see "
                + data.resolve("log/server.0.log"));
        System.exit(1);
      }
    } catch (InterruptedException _) {
      Thread.currentThread().interrupt();
    }
  }

  /**
   * Waits for the starting thread, which ends after all deployments, and then for the node's
   * socket. CPU use by this process restarts the timeout, because a busy machine is slow.
   *
   * @return whether the socket appeared in time
   */
  boolean awaitSocket(Thread starter) throws InterruptedException {
    starter.join();
    long lastProgress = System.nanoTime();
    Duration lastCpuTime = processorTime();
    while (!Files.exists(data.resolve("waggle.sock"))) {
      if (processorTime().minus(lastCpuTime).compareTo(PROGRESS_CPU_TIME) > 0) {
        lastCpuTime = processorTime();
        lastProgress = System.nanoTime();
      }
      if (System.nanoTime() - lastProgress > limit.toNanos()) {
        return false;
      }
      Thread.sleep(POLL);
    }
    return true;
  }

  private static Duration processorTime() {
    return ProcessHandle.current().info().totalCpuDuration().orElse(Duration.ZERO);
  }
}

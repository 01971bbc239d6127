package dev.waggle.testing;

import java.util.concurrent.CompletableFuture;
import java.util.function.Supplier;

/**
 * Runs a test's blocking work on a thread of its own. On two cores the common pool has one thread,
 * so work that waits there holds up all later work, also that of the code under test.
 */
public final class Background {
  private Background() {}

  public static CompletableFuture<Void> run(Runnable work) {
    return CompletableFuture.runAsync(work, Background::start);
  }

  public static <T> CompletableFuture<T> supply(Supplier<T> work) {
    return CompletableFuture.supplyAsync(work, Background::start);
  }

  private static void start(Runnable work) {
    Thread thread = new Thread(work, "test-background");
    thread.setDaemon(true);
    thread.start();
  }
}

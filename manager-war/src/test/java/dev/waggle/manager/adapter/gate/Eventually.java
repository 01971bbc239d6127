package dev.waggle.manager.adapter.gate;

import java.time.Duration;
import java.util.concurrent.Callable;
import org.awaitility.Awaitility;

/** Awaits a condition, with a timeout that is long enough for a busy machine. */
public final class Eventually {
  private Eventually() {}

  public static void holds(Callable<Boolean> condition) {
    Awaitility.await()
        .pollInterval(Duration.ofMillis(10))
        .atMost(Duration.ofSeconds(30))
        .until(condition);
  }
}

package dev.waggle.node;

import java.time.Duration;
import java.util.HashMap;
import java.util.Map;
import java.util.concurrent.TimeUnit;

/** Limits concurrent calls by several keys at once. Thread-safe. */
public final class CallCounts {
  private final Map<Object, Integer> active = new HashMap<>();

  /** Waits until all keys are below their limits, and counts the call. False on timeout. */
  public synchronized boolean enter(Map<Object, Integer> limits, Duration timeout) {
    long deadline = System.nanoTime() + timeout.toNanos();
    while (limits.entrySet().stream()
        .anyMatch(limit -> active.getOrDefault(limit.getKey(), 0) >= limit.getValue())) {
      long remaining = deadline - System.nanoTime();
      if (remaining <= 0) {
        return false;
      }
      try {
        TimeUnit.NANOSECONDS.timedWait(this, remaining);
      } catch (InterruptedException _) {
        Thread.currentThread().interrupt();
        return false;
      }
    }
    limits.keySet().forEach(key -> active.merge(key, 1, Integer::sum));
    return true;
  }

  public synchronized void leave(Map<Object, Integer> limits) {
    limits
        .keySet()
        .forEach(key -> active.computeIfPresent(key, (_, count) -> count > 1 ? count - 1 : null));
    notifyAll();
  }
}

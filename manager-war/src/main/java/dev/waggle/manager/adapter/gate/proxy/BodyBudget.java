package dev.waggle.manager.adapter.gate.proxy;

import java.util.HashMap;
import java.util.Map;

/**
 * Bytes that request bodies may take up in the server at once, in all and for each sender. Safe for
 * several threads.
 */
final class BodyBudget {

  private final long share;
  private final Map<String, Long> taken = new HashMap<>();
  private long free;

  BodyBudget(long bytes) {
    this(bytes, bytes);
  }

  BodyBudget(long bytes, long share) {
    this.free = bytes;
    this.share = share;
  }

  /** Reserves the bytes. Returns false, and reserves none, if they exceed the budget. */
  synchronized boolean take(String sender, long bytes) {
    if (bytes > free || taken.getOrDefault(sender, 0L) + bytes > share) {
      return false;
    }
    count(sender, bytes);
    return true;
  }

  synchronized void giveBack(String sender, long bytes) {
    count(sender, -bytes);
  }

  private void count(String sender, long bytes) {
    free -= bytes;
    taken.merge(sender, bytes, Long::sum);
    taken.remove(sender, 0L);
  }
}

package dev.waggle.manager.adapter.gate.proxy;

import java.util.HashMap;
import java.util.Map;

/**
 * Bytes that request bodies may take up in the server at once, in all and for each sender. Safe for
 * several threads.
 */
final class BodyBudget {

  private final long perSender;
  private final Map<String, Long> reserved = new HashMap<>();
  private long free;

  BodyBudget(long bytes) {
    this(bytes, bytes);
  }

  BodyBudget(long bytes, long perSender) {
    this.free = bytes;
    this.perSender = perSender;
  }

  /** Reserves the bytes. Returns false, and reserves none, if they exceed the budget. */
  synchronized boolean tryReserve(String sender, long bytes) {
    if (bytes > free || reserved.getOrDefault(sender, 0L) + bytes > perSender) {
      return false;
    }
    count(sender, bytes);
    return true;
  }

  synchronized void release(String sender, long bytes) {
    count(sender, -bytes);
  }

  private void count(String sender, long bytes) {
    free -= bytes;
    reserved.merge(sender, bytes, Long::sum);
    reserved.remove(sender, 0L);
  }
}

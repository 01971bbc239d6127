package dev.waggle.manager.app.membership;

import java.util.Map;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.TimeUnit;
import java.util.function.Consumer;

/**
 * Tracks the unlock keys that the operator has fetched or typed, until the state records that. It
 * is kept only in memory: if a fetch is lost, the old key stays valid and {@code docker info} asks
 * the operator to fetch again. Thread-safe.
 */
final class KeyFetches {

  /**
   * The delay before a fetched key counts as delivered. If the machine crashes, a local client dies
   * too, possibly before it has printed the key and ssh has sent it.
   */
  static final long DELIVERY_MILLIS = 1_000;

  /** When each key counts as delivered. Bounded, because it holds only keys from the state. */
  private final Map<String, Long> dueNanos = new ConcurrentHashMap<>();

  void onFetched(String key) {
    dueNanos.putIfAbsent(key, System.nanoTime() + TimeUnit.MILLISECONDS.toNanos(DELIVERY_MILLIS));
  }

  /** A key that the operator has typed counts as delivered at once. */
  void onTyped(String key) {
    dueNanos.put(key, System.nanoTime());
  }

  /** Called on a clean shutdown, which local clients survive, so they will print their keys. */
  void markAllDelivered() {
    dueNanos.replaceAll((_, _) -> System.nanoTime());
  }

  /** Passes on each delivered key and removes it. If the consumer throws, the key is kept. */
  void drainDelivered(Consumer<String> consumer) {
    dueNanos.forEach((key, due) -> {
      if (System.nanoTime() - due >= 0) {
        consumer.accept(key);
        dueNanos.remove(key);
      }
    });
  }
}

package dev.waggle.up;

import java.lang.management.GarbageCollectorMXBean;
import java.lang.management.ManagementFactory;
import java.lang.management.MemoryPoolMXBean;
import java.util.function.LongSupplier;
import javax.management.NotificationEmitter;

/**
 * Runs a full collection when the old generation has grown without one. Java 17's serial collector
 * does that itself. Java 25's fills the heap with garbage up to its limit first, and until then
 * never resizes the young generation.
 */
final class FullCollections {
  private final LongSupplier oldSize;
  private final LongSupplier count;
  private final Runnable collect;
  private long lastSize;
  private long lastCount;

  FullCollections(LongSupplier oldSize, LongSupplier count, Runnable collect) {
    this.oldSize = oldSize;
    this.count = count;
    this.collect = collect;
    this.lastSize = oldSize.getAsLong();
    this.lastCount = count.getAsLong();
  }

  /** Does nothing if the user has chosen another collector. */
  static void runWhenHeapGrows() {
    for (MemoryPoolMXBean pool : ManagementFactory.getMemoryPoolMXBeans()) {
      if (pool.getName().equals("Tenured Gen")) {
        GarbageCollectorMXBean full = collector("MarkSweepCompact");
        FullCollections collections =
            new FullCollections(
                () -> pool.getUsage().getCommitted(), full::getCollectionCount, System::gc);
        ((NotificationEmitter) collector("Copy"))
            .addNotificationListener(
                (notification, unused) -> collections.afterYoungCollection(), null, null);
      }
    }
  }

  private static GarbageCollectorMXBean collector(String name) {
    return ManagementFactory.getGarbageCollectorMXBeans().stream()
        .filter(collector -> collector.getName().equals(name))
        .findFirst()
        .orElseThrow();
  }

  synchronized void afterYoungCollection() {
    if (oldSize.getAsLong() > lastSize && count.getAsLong() == lastCount) {
      collect.run();
    }
    if (count.getAsLong() != lastCount) {
      lastCount = count.getAsLong();
      lastSize = oldSize.getAsLong();
    }
  }
}

package dev.waggle.up;

import static java.lang.management.ManagementFactory.getGarbageCollectorMXBeans;
import static java.lang.management.ManagementFactory.getMemoryPoolMXBeans;
import static java.util.stream.Collectors.toMap;

import java.lang.management.GarbageCollectorMXBean;
import java.lang.management.MemoryPoolMXBean;
import java.util.Map;
import java.util.function.LongSupplier;
import javax.management.NotificationEmitter;

/**
 * Runs a full collection when the old generation has grown without one. The serial collector fills
 * the heap with garbage up to its limit first, and until then never resizes the young generation.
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
    Map<String, GarbageCollectorMXBean> collectors =
        getGarbageCollectorMXBeans().stream().collect(toMap(bean -> bean.getName(), bean -> bean));
    GarbageCollectorMXBean full = collectors.get("MarkSweepCompact");
    for (MemoryPoolMXBean old : getMemoryPoolMXBeans()) {
      if (old.getName().equals("Tenured Gen")
          && full != null
          && collectors.get("Copy") instanceof NotificationEmitter young) {
        LongSupplier size = () -> old.getUsage().getCommitted();
        FullCollections rule = new FullCollections(size, full::getCollectionCount, System::gc);
        young.addNotificationListener((_, _) -> rule.afterYoungCollection(), null, null);
      }
    }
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

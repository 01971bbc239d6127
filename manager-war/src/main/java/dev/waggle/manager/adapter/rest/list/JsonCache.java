package dev.waggle.manager.adapter.rest.list;

import dev.waggle.model.object.StoredObject;
import dev.waggle.node.Hosting;
import java.lang.ref.SoftReference;
import java.lang.ref.WeakReference;
import java.util.Map;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicLong;
import java.util.function.LongSupplier;
import org.jspecify.annotations.Nullable;

/**
 * The JSON of the objects of one kind of list. Stored objects are immutable, and an entry counts
 * only for the very instance that it was written from. So nothing has to be invalidated: a change
 * or a restore gives other instances.
 *
 * <p>A full cache takes no more, because evicting would leave a list that is longer than the cache
 * without any hit. It is emptied once a minute at most, which drops removed objects. The garbage
 * collector may drop it whole. Thread-safe.
 */
public final class JsonCache {
  /** The JSON of a larger object is not cached. */
  static final int MAX_JSON_BYTES = 8 * 1024;

  /** The bytes of memory per entry, in addition to its JSON. */
  static final int OVERHEAD = 160;

  static final long EMPTIED_AFTER_NANOS = TimeUnit.MINUTES.toNanos(1);

  private final long maxBytes;
  private final LongSupplier nanoTime;
  private volatile SoftReference<@Nullable Entries> entries = new SoftReference<>(null);

  public JsonCache() {
    this(Hosting.heap() / 64, System::nanoTime);
  }

  JsonCache(long maxBytes, LongSupplier nanoTime) {
    this.maxBytes = maxBytes;
    this.nanoTime = nanoTime;
  }

  /** Do not hold the result while writing: a slow client would keep the entries in memory. */
  Entries entries() {
    Entries current = entries.get();
    if (current == null
        || (current.full && nanoTime.getAsLong() - current.sinceNanos >= EMPTIED_AFTER_NANOS)) {
      current = new Entries(maxBytes, nanoTime.getAsLong());
      entries = new SoftReference<>(current);
    }
    return current;
  }

  private static final class Entry extends WeakReference<StoredObject> {
    final Object context;
    final byte[] json;

    Entry(StoredObject object, Object context, byte[] json) {
      super(object);
      this.context = context;
      this.json = json;
    }

    long bytes() {
      return OVERHEAD + json.length;
    }
  }

  /** At most one entry for each id. */
  static final class Entries {
    private final Map<String, Entry> byKey = new ConcurrentHashMap<>();
    private final AtomicLong free;
    private final long sinceNanos;
    private volatile boolean full;

    private Entries(long maxBytes, long sinceNanos) {
      this.free = new AtomicLong(maxBytes);
      this.sinceNanos = sinceNanos;
    }

    byte @Nullable [] get(StoredObject object, Object context) {
      Entry entry = byKey.get(object.key());
      return entry != null && entry.refersTo(object) && entry.context.equals(context)
          ? entry.json
          : null;
    }

    void put(StoredObject object, Object context, byte[] json) {
      release(byKey.remove(object.key()));
      Entry entry = new Entry(object, context, json);
      if (free.addAndGet(-entry.bytes()) < 0) {
        release(entry);
        full = true;
      } else {
        release(byKey.put(object.key(), entry));
      }
    }

    private void release(@Nullable Entry entry) {
      if (entry != null) {
        free.addAndGet(entry.bytes());
      }
    }
  }
}

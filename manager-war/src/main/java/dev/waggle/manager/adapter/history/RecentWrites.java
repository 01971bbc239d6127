package dev.waggle.manager.adapter.history;

import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.TimeUnit;
import java.util.stream.Stream;

/**
 * The batches that H2 has committed and may not have stored. It writes its file in the background,
 * and a full disk loses what it has not written. Confined to the writer thread.
 */
final class RecentWrites {
  /** Not after each batch, because every read flushes one and each checkpoint grows the file. */
  static final long CHECKPOINT_MILLIS = 2_000;

  /** A burst gets its checkpoints earlier, which bounds the memory. */
  private static final int CHECKPOINT_ROWS = 5_000;

  /** Batches are kept for two checkpoints, because the first may return before H2 has written. */
  private List<List<QueuedEntry>> older = List.of();

  private List<List<QueuedEntry>> newer = new ArrayList<>();
  private int newerWeight;
  private long checkedNanos = System.nanoTime();

  void add(List<QueuedEntry> batch) {
    newer.add(batch);
    newerWeight += batch.stream().mapToInt(QueuedEntry::weight).sum();
  }

  boolean isEmpty() {
    return older.isEmpty() && newer.isEmpty();
  }

  /** Returns the batches in write order. */
  List<List<QueuedEntry>> batches() {
    return Stream.concat(older.stream(), newer.stream()).toList();
  }

  /** Runs a checkpoint if due. If the database has lost writes, throws and keeps all batches. */
  void checkpointIfDue(HistoryDatabase db) {
    long waited = TimeUnit.NANOSECONDS.toMillis(System.nanoTime() - checkedNanos);
    if (!isEmpty() && (waited >= CHECKPOINT_MILLIS || newerWeight >= CHECKPOINT_ROWS)) {
      db.checkpoint();
      older = newer;
      newer = new ArrayList<>();
      newerWeight = 0;
      checkedNanos = System.nanoTime();
    }
  }

  void clear() {
    older = List.of();
    newer = new ArrayList<>();
    newerWeight = 0;
  }
}

package dev.waggle.manager.adapter.history;

import dev.waggle.node.DiskSpace;
import java.time.Duration;
import java.time.InstantSource;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.TimeUnit;

/**
 * Writes the queued history rows to the database. After a failure it opens the database again, and
 * repeats the writes that were lost. Confined to the writer thread.
 */
final class HistoryWriter {
  private static final int BATCH_ROWS = 1_000;

  /** How long rows are batched to save transactions. A waiting reader cuts this short. */
  private static final long BATCH_MILLIS = 2_000;

  private static final long DRAIN_MILLIS = 2_000;

  /** The longest backoff, as a multiple of the first. Lower if full: space may free up soon. */
  private static final int LONGEST_PAUSE = 60;

  private static final int LONGEST_PAUSE_IF_FULL = 5;

  /** Drop the batches after this many failures (not counting a full disk): they may be bad. */
  private static final int ATTEMPTS = 10;

  private final HistorySettings settings;
  private final HistoryFile file;
  private final OpenHistory history;
  private final ArrivalQueue queue;
  private final Pruning pruning;
  private final InstantSource clock;
  private final RecentWrites recent = new RecentWrites();
  private List<QueuedEntry> pending = List.of();
  private boolean wasQuiet;
  private int attempts;

  HistoryWriter(
      HistorySettings settings,
      HistoryFile file,
      OpenHistory history,
      ArrivalQueue queue,
      Pruning pruning,
      InstantSource clock) {
    this.settings = settings;
    this.file = file;
    this.history = history;
    this.queue = queue;
    this.pruning = pruning;
    this.clock = clock;
  }

  /** Returns when the queue is closed. */
  void run(Duration firstPause) throws InterruptedException {
    int backoff = 0;
    while (!queue.isClosed()) {
      try {
        step();
        backoff = 0;
      } catch (RuntimeException | Error e) {
        boolean full = isFull(e);
        onFailure(e, full);
        backoff = Math.clamp(2L * backoff, 1, full ? LONGEST_PAUSE_IF_FULL : LONGEST_PAUSE);
        queue.pause(firstPause.toMillis() * backoff);
      }
    }
    drain();
  }

  private void step() throws InterruptedException {
    HistoryDatabase db = open();
    if (!history.isHealthy()) {
      recover(db);
    }
    pruning.pruneIfDue(db);
    Duration wait =
        recent.isEmpty() ? Pruning.INTERVAL : Duration.ofMillis(RecentWrites.CHECKPOINT_MILLIS);
    // Go idle only after a wait without rows, because two quick switches can stall H2 for 5 s.
    db.setIdle(recent.isEmpty() && wasQuiet);
    pending = queue.take(BATCH_ROWS, wait.toMillis(), BATCH_MILLIS);
    wasQuiet = pending.isEmpty();
    db.setIdle(recent.isEmpty() && wasQuiet);
    history.rethrowReadFailure();
    writePending(db);
    recent.checkpointIfDue(db);
  }

  private HistoryDatabase open() {
    Optional<HistoryDatabase> db = history.database();
    if (db.isPresent()) {
      return db.get();
    }
    HistoryDatabase opened = file.open();
    history.onOpened(opened);
    if (settings.shared().isPresent()) {
      opened.indexGaps();
    }
    return opened;
  }

  /** Replays the recent batches after a failure. Rows that survived are skipped. */
  private void recover(HistoryDatabase db) {
    recent.batches().forEach(batch -> write(db, batch));
    if (pending.isEmpty() && recent.isEmpty()) {
      pending = queue.poll(BATCH_ROWS);
    }
    writePending(db);
    db.sync();
    attempts = 0;
    history.onRecovered();
  }

  private void writePending(HistoryDatabase db) {
    if (!pending.isEmpty()) {
      write(db, pending);
      recent.add(pending);
      clearPending();
    }
  }

  private void write(HistoryDatabase db, List<QueuedEntry> batch) {
    pruning.addRows(new Projection(db).write(batch, clock.instant()));
  }

  private void clearPending() {
    pending = List.of();
    queue.markSettled();
  }

  /** Also checks the free space, because H2 does not always report why a write failed. */
  private boolean isFull(Throwable cause) {
    return DiskSpace.isFull(cause) || DiskSpace.free(settings.directory()).orElse(1) == 0;
  }

  private void onFailure(Throwable cause, boolean full) {
    history.onFailure(cause);
    if (HistoryFile.isUnusable(cause)) {
      file.setAside(cause);
    }
    if (!full && ++attempts >= ATTEMPTS) {
      attempts = 0;
      recent.clear();
      clearPending();
    }
  }

  private void drain() {
    long end = System.nanoTime() + TimeUnit.MILLISECONDS.toNanos(DRAIN_MILLIS);
    try {
      Optional<HistoryDatabase> db = history.database();
      while (db.isPresent() && System.nanoTime() < end) {
        pending = queue.poll(BATCH_ROWS);
        if (pending.isEmpty()) {
          return;
        }
        writePending(db.get());
      }
    } catch (RuntimeException e) {
      history.onFailure(e);
    }
  }
}

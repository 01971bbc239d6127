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
  private static final long GATHERED_MILLIS = 2_000;

  private static final long LAST_ROWS_MILLIS = 2_000;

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
  private List<Arrival> pending = List.of();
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
    int pauses = 0;
    while (!queue.isClosed()) {
      try {
        step();
        pauses = 0;
      } catch (RuntimeException | Error e) {
        boolean full = isFull(e);
        failed(e, full);
        pauses = Math.min(Math.max(1, 2 * pauses), full ? LONGEST_PAUSE_IF_FULL : LONGEST_PAUSE);
        queue.pause(firstPause.toMillis() * pauses);
      }
    }
    drain();
  }

  private void step() throws InterruptedException {
    HistoryDatabase open = open();
    if (!history.isFine()) {
      recover(open);
    }
    pruning.ifDue(open);
    Duration wait =
        recent.isEmpty() ? Pruning.EVERY : Duration.ofMillis(RecentWrites.CHECKPOINT_MILLIS);
    // Go idle only after a wait without rows, because two quick switches can stall H2 for 5 s.
    open.setIdle(recent.isEmpty() && wasQuiet);
    pending = queue.take(BATCH_ROWS, wait.toMillis(), GATHERED_MILLIS);
    wasQuiet = pending.isEmpty();
    open.setIdle(recent.isEmpty() && wasQuiet);
    history.rethrowReadFailure();
    writePending(open);
    recent.checkIfDue(open);
  }

  private HistoryDatabase open() {
    Optional<HistoryDatabase> open = history.database();
    if (open.isPresent()) {
      return open.get();
    }
    HistoryDatabase opened = file.open();
    history.opened(opened);
    if (settings.shared().isPresent()) {
      opened.indexGaps();
    }
    return opened;
  }

  /** Replays the recent batches after a failure. Rows that survived are skipped. */
  private void recover(HistoryDatabase open) {
    recent.batches().forEach(batch -> write(open, batch));
    if (pending.isEmpty() && recent.isEmpty()) {
      pending = queue.poll(BATCH_ROWS);
    }
    writePending(open);
    open.sync();
    attempts = 0;
    history.recovered();
  }

  private void writePending(HistoryDatabase open) {
    if (!pending.isEmpty()) {
      write(open, pending);
      recent.add(pending);
      done();
    }
  }

  private void write(HistoryDatabase open, List<Arrival> batch) {
    pruning.written(new Projection(open).write(batch, clock.instant()));
  }

  private void done() {
    pending = List.of();
    queue.settled();
  }

  /** Also checks the free space, because H2 does not always report why a write failed. */
  private boolean isFull(Throwable why) {
    return DiskSpace.isFull(why) || DiskSpace.free(settings.directory()).orElse(1) == 0;
  }

  private void failed(Throwable why, boolean full) {
    history.failed(why);
    if (HistoryFile.isUnusable(why)) {
      file.setAside(why);
    }
    if (!full && ++attempts >= ATTEMPTS) {
      attempts = 0;
      recent.clear();
      done();
    }
  }

  private void drain() {
    long end = System.nanoTime() + TimeUnit.MILLISECONDS.toNanos(LAST_ROWS_MILLIS);
    try {
      Optional<HistoryDatabase> open = history.database();
      while (open.isPresent() && System.nanoTime() < end) {
        pending = queue.poll(BATCH_ROWS);
        if (pending.isEmpty()) {
          return;
        }
        writePending(open.get());
      }
    } catch (RuntimeException e) {
      history.failed(e);
    }
  }
}

package dev.waggle.manager.adapter.history;

import dev.waggle.manager.core.reading.history.HistoryLine;
import dev.waggle.manager.core.reading.history.HistoryPage;
import dev.waggle.manager.core.reading.history.HistoryQuery;
import java.lang.System.Logger;
import java.lang.System.Logger.Level;
import java.nio.file.Path;
import java.time.Duration;
import java.time.InstantSource;
import java.util.Optional;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.Future;
import java.util.concurrent.ScheduledThreadPoolExecutor;
import java.util.concurrent.ThreadPoolExecutor;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.TimeoutException;
import java.util.function.Function;
import java.util.function.Supplier;

/**
 * The database that all managers copy their history into. A single thread accesses it, so readers
 * wait for a limited time and nothing else blocks. The thread is never interrupted, since that
 * would close the file of the node's own database. Thread-safe.
 */
final class SharedHistory implements AutoCloseable {
  private static final Logger LOG = System.getLogger(SharedHistory.class.getName());
  private static final long READ_MILLIS = 3_000;
  private static final long CLOSE_MILLIS = 2_000;

  private final PostgresAddress address;
  private final Supplier<Optional<HistoryDatabase>> local;
  private final Pruning pruning;
  private final InstantSource clock;
  private final ScheduledThreadPoolExecutor thread =
      new ScheduledThreadPoolExecutor(
          1,
          work -> HistoryProjector.newThread("waggle-history-copy", work),
          new ThreadPoolExecutor.DiscardPolicy());
  private volatile boolean upToDate;

  // Confined to the copy thread:
  private Optional<HistoryDatabase> database = Optional.empty();
  private boolean failureLogged;
  private final PostgresTrust trust;

  private final RowCleaning cleaning = new RowCleaning();

  /**
   * @param directory of the node's own database
   * @param local the node's own database, while it is open
   */
  SharedHistory(
      PostgresAddress address,
      Path directory,
      Supplier<Optional<HistoryDatabase>> local,
      Pruning pruning,
      InstantSource clock) {
    this.address = address;
    this.trust = new PostgresTrust(address, directory);
    this.local = local;
    this.pruning = pruning;
    this.clock = clock;
    thread.setRemoveOnCancelPolicy(true);
  }

  void start(Duration period) {
    thread.scheduleWithFixedDelay(this::copy, 0, period.toMillis(), TimeUnit.MILLISECONDS);
  }

  /** Whether the last attempt copied all rows. */
  boolean isUpToDate() {
    return upToDate;
  }

  Optional<HistoryPage> page(String swarm, HistoryQuery query) {
    return read(db -> db.read(em -> HistorySelect.page(em, swarm, query)));
  }

  /** Copies this node's new rows, then reads. Returns empty if that fails or takes too long. */
  <T> Optional<T> read(Function<HistoryDatabase, T> work) {
    if (!upToDate) {
      return Optional.empty();
    }
    Future<Optional<T>> answer =
        thread.submit(() -> {
          copy();
          return upToDate ? database.map(work) : Optional.empty();
        });
    try {
      return answer.get(READ_MILLIS, TimeUnit.MILLISECONDS);
    } catch (InterruptedException _) {
      Thread.currentThread().interrupt();
    } catch (TimeoutException _) {
      upToDate = false; // so that later readers do not wait as well
    } catch (ExecutionException e) {
      LOG.log(Level.DEBUG, "cannot read " + address, e);
    }
    answer.cancel(false);
    return Optional.empty();
  }

  private void copy() {
    try {
      Optional<HistoryDatabase> from = local.get();
      from.ifPresent(this::copyAll);
      upToDate = from.isPresent();
    } catch (RuntimeException | Error e) {
      upToDate = false;
      LOG.log(
          failureLogged ? Level.DEBUG : Level.WARNING,
          "cannot copy the history to "
              + address
              + ": "
              + HistoryTrouble.summary(e)
              + "; keeping it on this node and retrying");
      failureLogged = true;
      disconnect();
    }
  }

  private void copyAll(HistoryDatabase from) {
    if (database.isEmpty()) {
      database = Optional.of(HistoryDatabase.open(new HistoryStore.Postgres(trust.source())));
      database.get().indexGaps();
    }
    HistoryDatabase to = database.get();
    for (HistoryLine line : from.lines()) {
      HistoryCopy copy = new HistoryCopy(from, to, line);
      do {
        pruning.pruneIfDue(to);
      } while (copy.copyBatch(clock.instant()));
    }
    cleaning.stepUnlessMarked(to);
    if (failureLogged) {
      failureLogged = false;
      LOG.log(Level.INFO, "copying the history to " + address + " again");
    }
  }

  private void disconnect() {
    try {
      database.ifPresent(HistoryDatabase::close);
    } catch (RuntimeException e) {
      LOG.log(Level.DEBUG, "cannot close the connection to the history database", e);
    }
    database = Optional.empty();
  }

  /** Copies the remaining rows for up to two seconds. The rest follows after the next start. */
  @Override
  public void close() {
    thread.execute(() -> {
      if (upToDate) {
        copy();
      }
      disconnect();
    });
    thread.shutdown();
    try {
      thread.awaitTermination(CLOSE_MILLIS, TimeUnit.MILLISECONDS);
    } catch (InterruptedException _) {
      Thread.currentThread().interrupt();
    }
  }
}

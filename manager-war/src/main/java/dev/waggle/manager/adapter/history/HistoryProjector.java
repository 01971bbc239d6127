package dev.waggle.manager.adapter.history;

import dev.waggle.manager.core.reading.history.HistoryLine;
import dev.waggle.manager.core.reading.history.HistoryPage;
import dev.waggle.manager.core.reading.history.HistoryQuery;
import dev.waggle.manager.core.reading.history.HistoryReach;
import dev.waggle.manager.core.reading.history.HistoryReader;
import dev.waggle.manager.core.reading.history.HistoryRow;
import dev.waggle.manager.core.state.Rejection;
import dev.waggle.manager.core.state.decision.Verdict;
import dev.waggle.node.Threads;
import java.time.Duration;
import java.time.Instant;
import java.time.InstantSource;
import java.util.Collections;
import java.util.Iterator;
import java.util.List;
import java.util.Optional;
import java.util.function.Function;
import java.util.function.LongSupplier;
import java.util.function.Supplier;

/**
 * Writes applied log entries to the history database, on its own thread, which opens the database
 * on first use. After a failure it logs one line, reopens the database and retries. Meanwhile
 * entries queue up to a limit, beyond which they are dropped. Failures never affect the Raft log or
 * the node's start. Thread-safe.
 */
public final class HistoryProjector implements HistoryReader, AutoCloseable {
  private static final long OPEN_MILLIS = 5_000;

  /** How long a reader waits for earlier entries to be written. */
  private static final long SETTLE_MILLIS = 5_000;

  private static final long CLOSE_MILLIS = 5_000;

  private final HistorySettings settings;
  private final LongReads longReads = new LongReads();
  private final HistoryFile file;
  private final InstantSource clock;
  private final HistoryWriter writer;
  private final Optional<SharedHistory> shared;
  private final Duration firstPause;
  private final ArrivalQueue queue;
  private final OpenHistory history = new OpenHistory();
  private final Thread thread;
  private boolean started;
  private volatile Optional<HistoryFeed> newestFeed = Optional.empty();

  public HistoryProjector(HistorySettings settings) {
    this(settings, "file:", InstantSource.system(), System::nanoTime, Duration.ofSeconds(1));
  }

  /**
   * @param scheme the prefix of an H2 file system
   * @param nanoTime a monotonic clock
   * @param firstPause the backoff after a first failure; it doubles up to a minute. Rows are copied
   *     to the shared database at five times this interval
   */
  HistoryProjector(
      HistorySettings settings,
      String scheme,
      InstantSource clock,
      LongSupplier nanoTime,
      Duration firstPause) {
    this.settings = settings;
    this.shared =
        settings
            .shared()
            .map(address ->
                new SharedHistory(
                    address,
                    settings.directory(),
                    history::database,
                    new Pruning(settings, clock, nanoTime),
                    clock));
    this.file = new HistoryFile(settings.directory(), scheme, clock);
    this.clock = clock;
    this.firstPause = firstPause;
    this.queue = new ArrivalQueue(settings.queuedRows());
    this.writer =
        new HistoryWriter(
            settings, file, history, queue, new Pruning(settings, clock, nanoTime), clock);
    this.thread = newThread("waggle-history", this::run);
  }

  /** A thread on which the persistence provider finds this application's classes. */
  static Thread newThread(String name, Runnable work) {
    Thread worker = Threads.daemon(name, work);
    worker.setContextClassLoader(HistoryProjector.class.getClassLoader());
    return worker;
  }

  /** Returns the listener that feeds this Raft log's applied entries into the history. */
  public HistoryFeed feed(HistoryLine line) {
    start();
    HistoryFeed feed = new HistoryFeed(line, queue, clock);
    newestFeed = Optional.of(feed);
    return feed;
  }

  Optional<HistoryFeed> newestFeed() {
    return newestFeed;
  }

  private synchronized void start() {
    if (!started && !queue.isClosed()) {
      started = true;
      thread.start();
      shared.ifPresent(copy -> copy.start(firstPause.multipliedBy(5)));
    }
  }

  /** Whether the node was never a manager. Reading its empty history creates no database. */
  private synchronized boolean isUnused() {
    return !started && !file.exists();
  }

  @Override
  public Verdict<HistoryPage> page(HistoryQuery query) {
    if (isUnused()) {
      return Verdict.accepted(new HistoryPage(List.of(), Optional.empty()));
    }
    return read(db -> Verdict.accepted(page(db, query)), HistoryProjector::unreadable);
  }

  private HistoryPage page(HistoryDatabase local, HistoryQuery query) {
    return shared
        .flatMap(remote -> local.swarmOf(query).flatMap(swarm -> remote.page(swarm, query)))
        .orElseGet(() -> local.page(query));
  }

  @Override
  public <T> Verdict<T> backwards(HistoryQuery query, Function<Iterator<HistoryRow>, T> reader) {
    return longRead(
        reader,
        local ->
            local
                .swarmOf(query)
                .map(swarm ->
                    shared
                        .flatMap(remote ->
                            remote.read(db -> reader.apply(new ReverseRows(db, swarm, query))))
                        .orElseGet(() -> reader.apply(new ReverseRows(local, swarm, query)))));
  }

  @Override
  public <T> Verdict<T> backwardsFrom(long index, Function<Iterator<HistoryRow>, T> reader) {
    return longRead(
        reader,
        local -> newestFeed.map(feed -> reader.apply(ReverseRows.from(local, feed.line(), index))));
  }

  private <T> Verdict<T> longRead(
      Function<Iterator<HistoryRow>, T> reader, Function<HistoryDatabase, Optional<T>> work) {
    Supplier<T> noRows = () -> reader.apply(Collections.emptyIterator());
    return isUnused()
        ? Verdict.accepted(noRows.get())
        : longReads.run(() ->
            read(
                local -> Verdict.accepted(work.apply(local).orElseGet(noRows)),
                HistoryProjector::unreadable));
  }

  @Override
  public Verdict<HistoryReach> reach() {
    Optional<HistoryLine> line = newestFeed.map(HistoryFeed::line);
    return line.isEmpty()
        ? Verdict.accepted(reach(Optional.empty()))
        : read(
            local -> Verdict.accepted(reach(ReverseRows.completeSince(local, line.get()))),
            HistoryProjector::unreadable);
  }

  private HistoryReach reach(Optional<Instant> since) {
    return new HistoryReach(since, settings.maxRows(), settings.maxAge().toDays());
  }

  /** Reads after all applied entries are written. Blocks for some seconds at most. */
  <T> T read(Function<HistoryDatabase, T> work, Function<String, T> onError) {
    start();
    Optional<HistoryDatabase> db = history.await(OPEN_MILLIS);
    if (db.isEmpty()) {
      return onError.apply(history.unavailableReason());
    }
    awaitWrites();
    try {
      return work.apply(db.get());
    } catch (RuntimeException e) {
      history.onReadFailure(db.get(), e);
      queue.wake();
      return onError.apply(HistoryTrouble.summary(e));
    }
  }

  private void awaitWrites() {
    try {
      if (history.isHealthy()) {
        queue.awaitSettled(SETTLE_MILLIS);
      }
    } catch (InterruptedException _) {
      Thread.currentThread().interrupt();
    }
  }

  private static <T> Verdict<T> unreadable(String reason) {
    return Verdict.refused(
        Rejection.unavailable("the history of this node cannot be read: " + reason));
  }

  /** Whether the database is open and writable. */
  public boolean isWriting() {
    return history.isHealthy();
  }

  /** Whether there is a shared database, and the last copy to it was complete. */
  public boolean isCopying() {
    return shared.filter(SharedHistory::isUpToDate).isPresent();
  }

  /** Failures to open, read or write, since the start. */
  public long failures() {
    return history.failures();
  }

  /** Rows and entries that wait to be written. */
  public int queueSize() {
    return queue.weight();
  }

  private void run() {
    try {
      writer.run(firstPause);
    } catch (InterruptedException _) {
      Thread.currentThread().interrupt();
    } finally {
      shared.ifPresent(SharedHistory::close);
      history.close();
    }
  }

  /** Writes the queued rows, for two seconds at most, and closes the database. */
  @Override
  public void close() {
    queue.close();
    try {
      thread.join(CLOSE_MILLIS);
    } catch (InterruptedException _) {
      Thread.currentThread().interrupt();
    }
  }
}

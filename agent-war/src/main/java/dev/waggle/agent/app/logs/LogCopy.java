package dev.waggle.agent.app.logs;

import dev.waggle.agent.adapter.engine.EngineFailure;
import dev.waggle.agent.adapter.engine.TaskOutput;
import dev.waggle.agent.adapter.engine.TaskRef;
import dev.waggle.agent.adapter.store.PieceWriter;
import dev.waggle.agent.core.logs.LogNotes;
import dev.waggle.agent.core.logs.LogPiece;
import dev.waggle.protocol.logs.LineSink;
import dev.waggle.protocol.logs.LogOrigin;
import dev.waggle.protocol.logs.LogSelection;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.time.Duration;
import java.time.Instant;
import java.time.InstantSource;
import java.util.List;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicLong;
import org.jspecify.annotations.Nullable;

/**
 * Copies a stopped container's log into the store. It goes on after the newest kept line, so it can
 * be repeated after any failure.
 */
final class LogCopy implements LineSink {
  /** Files are what expires, is dropped and is skipped by a search, so a long log has many. */
  private static final int MAX_PIECE_BYTES = 16 << 20;

  private static final int MIN_PIECES = 16;

  private final LogStore store;
  private final TaskOutput.Source engine;
  private final TaskRef task;
  private final LogOrigin origin;
  private final InstantSource clock;
  private final Instant deadline;
  private @Nullable PieceWriter writer;
  private long newestNanos;

  LogCopy(
      LogStore store,
      TaskOutput.Source engine,
      TaskRef task,
      LogOrigin origin,
      InstantSource clock,
      Duration timeout) {
    this.store = store;
    this.engine = engine;
    this.task = task;
    this.origin = origin;
    this.clock = clock;
    this.deadline = clock.instant().plus(timeout);
  }

  boolean isLate() {
    return clock.instant().isAfter(deadline);
  }

  private Duration timeLeft() {
    return Duration.between(clock.instant(), deadline);
  }

  /**
   * @throws IOException if the log cannot be read to its end, as does {@link EngineFailure}. What
   *     came before is kept
   * @throws UncheckedIOException if the disk does not take it
   */
  void run() throws IOException {
    List<LogPiece> kept = store.of(origin);
    newestNanos = Math.max(store.expiredNanos(), kept.isEmpty() ? 0 : kept.getLast().lastNanos());
    if (!kept.isEmpty() && lastLineNanos() <= newestNanos) {
      return;
    }
    if (kept.isEmpty() && TimeUnit.MILLISECONDS.toNanos(origin.createdMillis()) > newestNanos) {
      store.whole().add(origin.task());
    }
    LogSelection rest = new LogSelection(true, true, false, newestNanos + 1, LogSelection.ALL);
    try (EngineLines lines = new EngineLines(engine, task, rest, timeLeft(), this)) {
      for (boolean more = true; more && !isLate() && store.allows(origin); ) {
        more = lines.read();
      }
    } finally {
      publish();
    }
    if (!store.allows(origin)) {
      store.whole().remove(origin.task());
    } else if (lastLineNanos() > newestNanos) {
      // The time is up, or the engine has ended its stream early but in good order.
      throw new IOException("the copy lacks the last line");
    } else {
      RotatedLines.until(engine, task, store.expiredNanos(), timeLeft())
          .ifPresent(until -> store.addGap(LogNotes.Gap.ofRotation(origin, until)));
    }
  }

  /** Cheap, unlike a search for a time: each start of the node asks it of all ended tasks. */
  private long lastLineNanos() throws IOException {
    AtomicLong last = new AtomicLong();
    LogSelection tail = new LogSelection(true, true, false, 0, 1);
    try (EngineLines lines =
        new EngineLines(engine, task, tail, timeLeft(), (nanos, _, _, _, _) -> last.set(nanos))) {
      lines.readAll();
    }
    return last.get();
  }

  @Override
  public void line(long nanos, boolean stderr, byte[] bytes, int from, int to) {
    long maxBytes = Math.min(MAX_PIECE_BYTES, store.rules().maxSize() / MIN_PIECES);
    long maxNanos = store.rules().maxAge().toNanos() / MIN_PIECES;
    if (writer != null && writer.isFull(nanos, maxBytes, maxNanos)) {
      publish();
    }
    try {
      if (writer == null) {
        if (!store.makeRoom()) {
          throw new IOException("the disk is short of space");
        }
        writer = store.files().begin(origin);
      }
      writer.write(nanos, stderr, bytes, from, to);
      newestNanos = Math.max(newestNanos, nanos);
    } catch (IOException e) {
      discard(e);
      throw new UncheckedIOException(e);
    }
  }

  private void publish() {
    try (PieceWriter full = writer) {
      writer = null;
      if (full != null) {
        store.add(full);
      }
    } catch (IOException e) {
      throw new UncheckedIOException(e);
    }
  }

  private void discard(IOException cause) {
    PieceWriter broken = writer;
    writer = null;
    try {
      if (broken != null) {
        broken.close();
      }
    } catch (IOException e) {
      cause.addSuppressed(e);
    }
  }
}

package dev.waggle.agent.app.logs;

import dev.waggle.agent.adapter.engine.EngineFailure;
import dev.waggle.agent.adapter.store.PieceReader;
import dev.waggle.agent.core.logs.LogPiece;
import dev.waggle.protocol.logs.LineFilter;
import dev.waggle.protocol.logs.LineFilter.Found;
import dev.waggle.protocol.logs.LineSink;
import dev.waggle.protocol.logs.LogOrigin;
import dev.waggle.protocol.logs.LogSearch;
import java.io.Closeable;
import java.io.IOException;
import java.nio.file.NoSuchFileException;
import java.util.ArrayDeque;
import java.util.Deque;
import java.util.List;
import java.util.Optional;
import org.jspecify.annotations.Nullable;

/**
 * The found lines of one task: from its container, or from its files if that has none. A container
 * may have been pruned, or may go while the search runs.
 */
final class TaskSearch implements Closeable {
  /** What the tasks of one search share. */
  interface Sources {
    /** Empty if the engine has failed during this search. */
    Optional<EngineLines> container(LogOrigin task, LineSink sink) throws IOException;

    List<LogPiece> pieces(LogOrigin task);

    PieceReader open(LogPiece piece) throws IOException;

    /** Reads a part of a file. It is a call of its own, so that searches can take turns. */
    boolean read(PieceReader file, LineSink sink) throws IOException;

    void onFailure(LogOrigin task, Exception failure);

    /** Throws if the manager has hung up. */
    void onProgress() throws IOException;
  }

  private final LogOrigin origin;
  private final LogSearch.Lines wanted;
  private final Sources sources;
  private final Deque<Found> found = new ArrayDeque<>();
  private final Deque<LogPiece> pieces = new ArrayDeque<>();
  private final LineFilter filter;
  private final LineSink sink = this::onLine;
  private boolean usesEngine;
  private @Nullable EngineLines container;
  private @Nullable PieceReader file;
  private long lastNanos = -1;

  /**
   * @param kept the task's files, oldest first; none to ask the engine first
   */
  TaskSearch(LogOrigin origin, List<LogPiece> kept, LogSearch.Lines wanted, Sources sources) {
    this.origin = origin;
    this.wanted = wanted;
    this.sources = sources;
    this.filter = new LineFilter(wanted, found::add);
    this.usesEngine = kept.isEmpty();
    pieces.addAll(kept);
  }

  static boolean isInRange(LogPiece piece, LogSearch.Lines wanted) {
    return piece.lastNanos() >= wanted.sinceNanos() && piece.firstNanos() <= wanted.untilNanos();
  }

  Optional<Found> next() throws IOException {
    while (found.isEmpty() && (usesEngine || file != null || !pieces.isEmpty())) {
      sources.onProgress();
      if (usesEngine) {
        readContainer();
      } else {
        readFile();
      }
    }
    return Optional.ofNullable(found.poll());
  }

  private void onLine(long nanos, boolean stderr, byte[] bytes, int from, int to) {
    lastNanos = Math.max(lastNanos, nanos);
    filter.line(nanos, stderr, bytes, from, to);
  }

  private void readContainer() throws IOException {
    try {
      if (container == null) {
        container = sources.container(origin, sink).orElse(null);
      }
      usesEngine = container != null && container.read() && lastNanos <= wanted.untilNanos();
    } catch (IOException | EngineFailure e) {
      sources.onFailure(origin, e);
      usesEngine = false;
    }
    if (!usesEngine) {
      close();
      if (lastNanos < 0) {
        sources.pieces(origin).stream().filter(it -> isInRange(it, wanted)).forEach(pieces::add);
      }
    }
  }

  private void readFile() throws IOException {
    boolean more = false;
    try {
      if (file == null) {
        file = sources.open(pieces.remove());
      }
      more = sources.read(file, sink);
    } catch (NoSuchFileException _) {
      return; // it has just expired or been dropped
    } catch (IOException e) {
      sources.onFailure(origin, e);
    }
    if (!more) {
      close();
    }
  }

  @Override
  public void close() throws IOException {
    Closeable open = container != null ? container : file;
    container = null;
    file = null;
    if (open != null) {
      open.close();
    }
  }
}

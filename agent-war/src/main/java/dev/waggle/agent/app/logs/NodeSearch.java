package dev.waggle.agent.app.logs;

import dev.waggle.agent.adapter.engine.EngineFailure;
import dev.waggle.agent.adapter.engine.TaskOutput;
import dev.waggle.agent.adapter.engine.TaskRef;
import dev.waggle.agent.adapter.store.PieceReader;
import dev.waggle.agent.core.logs.LogNotes;
import dev.waggle.agent.core.logs.LogPiece;
import dev.waggle.agent.core.task.LocalTask;
import dev.waggle.model.id.NodeId;
import dev.waggle.model.id.TaskId;
import dev.waggle.protocol.logs.LineFilter.Found;
import dev.waggle.protocol.logs.LineSink;
import dev.waggle.protocol.logs.LogOrigin;
import dev.waggle.protocol.logs.LogSearch;
import dev.waggle.protocol.logs.LogSelection;
import dev.waggle.protocol.logs.LogTime;
import dev.waggle.protocol.logs.SearchFrame;
import java.io.IOException;
import java.time.Duration;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Collection;
import java.util.Comparator;
import java.util.Deque;
import java.util.HashMap;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.PriorityQueue;
import java.util.Queue;
import java.util.Set;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.locks.Lock;
import java.util.stream.Collectors;

/**
 * One search in a node's logs, merged by time. A task is opened when the merge reaches its first
 * line, so memory follows the tasks that ran together, and not the size of the logs.
 */
final class NodeSearch implements TaskSearch.Sources {
  static final Duration ENGINE_TIMEOUT = Duration.ofMinutes(2);

  /** How far the leader's clock, which dates a task, may be ahead before lines come unsorted. */
  private static final long SKEW_MILLIS = 60_000;

  /** The connection to the manager. */
  interface Output {
    void send(SearchFrame frame) throws IOException;

    void onProgress() throws IOException;
  }

  /**
   * @param pieces none to ask the engine
   */
  private record Log(LogOrigin origin, boolean hasEnded, List<LogPiece> pieces) {
    long firstNanos() {
      return pieces.isEmpty()
          ? TimeUnit.MILLISECONDS.toNanos(origin.createdMillis() - SKEW_MILLIS)
          : pieces.getFirst().firstNanos();
    }
  }

  private record Head(Log log, TaskSearch rest, Found line) {}

  private final NodeId self;
  private final LogSearch search;
  private final LogKeeper keeper;
  private final LogStore store;
  private final TaskOutput.Source engine;
  private final Lock turn;
  private final Output out;
  private final Set<String> warnings = new LinkedHashSet<>();
  private final Set<TaskSearch> open = new LinkedHashSet<>();
  private final Queue<Head> heads =
      new PriorityQueue<>(Comparator.comparingLong(head -> head.line().nanos()));
  private boolean hasEngine = true;
  private LogNotes rotated = LogNotes.NONE;

  /**
   * @param turn held while a file is read, so that all searches together take one processor
   */
  NodeSearch(
      NodeId self,
      LogSearch search,
      LogKeeper keeper,
      TaskOutput.Source engine,
      Lock turn,
      Output out)
      throws IOException {
    this.self = self;
    this.search = search;
    this.keeper = keeper;
    this.store = keeper.store().orElseThrow(() -> new IOException("the node is in no swarm"));
    this.engine = engine;
    this.turn = turn;
    this.out = out;
  }

  /** Sends the lines, and returns the warnings. Each continues the node's name. */
  Set<String> run() throws IOException {
    Deque<Log> unopened = new ArrayDeque<>(logs());
    try {
      while (!unopened.isEmpty() || !heads.isEmpty()) {
        if (heads.isEmpty()
            || (!unopened.isEmpty()
                && unopened.element().firstNanos() <= heads.element().line().nanos())) {
          Log log = unopened.remove();
          checkRotation(log);
          advance(log, openTail(log));
        } else {
          Head head = heads.remove();
          out.send(SearchFrame.of(head.log().origin(), head.log().hasEnded(), head.line()));
          advance(head.log(), head.rest());
        }
      }
    } finally {
      for (TaskSearch left : open) {
        left.close();
      }
    }
    if (!store.isLoaded()) {
      warnings.add("cannot list its kept logs, so their lines are missing: check its disk");
    }
    rotated.gaps().forEach(this::warnOf);
    store.gaps().forEach(this::warnOf);
    return warnings;
  }

  private List<Log> logs() {
    // The tasks first: one that is removed meanwhile has its files by then. A copy may end or lose
    // a file at any time, so it stands for its container only if it is whole before and after.
    Collection<LocalTask> tasks = keeper.tasks();
    Set<TaskId> whole =
        tasks.stream().map(LocalTask::id).filter(keeper::hasWhole).collect(Collectors.toSet());
    List<LogPiece> pieces = store.find(search);
    Map<TaskId, Log> logs = new HashMap<>();
    for (LocalTask task : tasks) {
      if (!whole.contains(task.id()) || !keeper.hasWhole(task.id())) {
        LogKeeper.originOf(task)
            .filter(search::selects)
            .ifPresent(
                it -> logs.put(task.id(), new Log(it, task.state().isTerminal(), List.of())));
      }
    }
    Set<TaskId> inEngine = Set.copyOf(logs.keySet());
    for (LogPiece piece : pieces) {
      LogOrigin origin = piece.origin();
      if (!inEngine.contains(origin.task()) && TaskSearch.isInRange(piece, search.lines())) {
        logs.computeIfAbsent(origin.task(), _ -> new Log(origin, true, new ArrayList<>(1)))
            .pieces()
            .add(piece);
      }
    }
    return logs.values().stream().sorted(Comparator.comparingLong(Log::firstNanos)).toList();
  }

  /** For a tail it counts the lines first, instead of holding them. */
  private TaskSearch openTail(Log log) throws IOException {
    long skipped = 0;
    if (search.tail() != LogSelection.ALL) {
      try (TaskSearch all = new TaskSearch(log.origin(), log.pieces(), search.lines(), this)) {
        for (skipped = -search.tail(); all.next().isPresent(); ) {
          skipped++;
        }
      }
    }
    TaskSearch lines = new TaskSearch(log.origin(), log.pieces(), search.lines(), this);
    open.add(lines);
    while (skipped > 0 && lines.next().isPresent()) {
      skipped--;
    }
    return lines;
  }

  private void advance(Log log, TaskSearch lines) throws IOException {
    lines
        .next()
        .ifPresentOrElse(line -> heads.add(new Head(log, lines, line)), () -> open.remove(lines));
  }

  private void checkRotation(Log log) {
    if (hasEngine && log.pieces().isEmpty() && !wantsOnlyNewest()) {
      TaskRef task = new TaskRef(self, log.origin().task());
      try {
        RotatedLines.until(engine, task, search.lines().sinceNanos(), ENGINE_TIMEOUT)
            .ifPresent(
                until -> rotated = rotated.withGap(LogNotes.Gap.ofRotation(log.origin(), until)));
      } catch (IOException | EngineFailure e) {
        onFailure(log.origin(), e);
      }
    }
  }

  private boolean wantsOnlyNewest() {
    return search.selection().tail() != LogSelection.ALL;
  }

  private void warnOf(LogNotes.Gap gap) {
    boolean isRotated = gap.rotated().orElse(false);
    if (search.selects(gap.stack(), gap.service())
        && !(isRotated && wantsOnlyNewest())
        && gap.untilNanos() >= search.lines().sinceNanos()) {
      String lines =
          "lines of %s up to %sZ"
              .formatted(gap.service(), LogTime.text(gap.untilNanos()).split("\\.", 2)[0]);
      warnings.add(
          gap.forSpace()
              ? "has dropped "
                  + lines
                  + " for lack of space: free its disk, or raise logs-max-size in waggle settings"
              : "may lack "
                  + lines
                  + (isRotated
                      ? ", because its engine rotates the log: raise max-size or max-file in the service's logging options"
                      : ", because it could not read a log to its end"));
    }
  }

  @Override
  public Optional<EngineLines> container(LogOrigin task, LineSink sink) throws IOException {
    TaskRef ref = new TaskRef(self, task.task());
    return hasEngine
        ? Optional.of(new EngineLines(engine, ref, search.selection(), ENGINE_TIMEOUT, sink))
        : Optional.empty();
  }

  @Override
  public List<LogPiece> pieces(LogOrigin task) {
    return store.of(task);
  }

  @Override
  public PieceReader open(LogPiece piece) throws IOException {
    return store.files().open(piece);
  }

  @Override
  public boolean read(PieceReader file, LineSink sink) throws IOException {
    turn.lock();
    try {
      return file.read(sink);
    } finally {
      turn.unlock();
    }
  }

  @Override
  public void onFailure(LogOrigin task, Exception failure) {
    // Otherwise a hung engine would cost its timeout for each task.
    hasEngine &= !(failure instanceof EngineFailure);
    warnings.add(
        failure instanceof EngineFailure
            ? "gets no answer from its engine, so lines of its containers are missing"
            : "cannot read all lines of %s: %s".formatted(task.service(), failure.getMessage()));
  }

  @Override
  public void onProgress() throws IOException {
    out.onProgress();
  }
}

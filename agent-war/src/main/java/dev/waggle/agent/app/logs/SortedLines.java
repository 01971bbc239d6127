package dev.waggle.agent.app.logs;

import dev.waggle.agent.adapter.engine.TaskOutput;
import dev.waggle.protocol.logs.LogPiece;
import dev.waggle.protocol.logs.LogQuestion;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.Deque;
import java.util.List;
import java.util.Optional;
import java.util.PriorityQueue;
import java.util.Queue;
import java.util.function.Consumer;
import java.util.stream.Stream;

/**
 * The lines of several tasks in the order of their times. A line is sent when each open log has
 * shown its next one. Of each log at most one read waits in memory. Confined to one thread.
 */
final class SortedLines {
  /** Where readers come from. */
  interface Readers {
    /** Whether another log may be opened beside so many. */
    boolean admitsBeside(int open);

    /** Empty if the node reads too many; then the task's end has been sent. */
    Optional<TaskReader> open(LogQuestion question, Consumer<Outgoing> out);

    void release(TaskReader reader);
  }

  /**
   * An open log.
   *
   * @param rank decides between lines of the same time
   */
  private record Log(TaskReader reader, Deque<Outgoing> read, int rank) {
    /** The end of a task has the time 0, so it is sent at once. */
    long nanos() {
      return read.getFirst().first().nanos();
    }
  }

  private final Readers readers;
  private final Consumer<LogPiece> out;
  private final Deque<LogQuestion> unopened = new ArrayDeque<>();
  private final List<Log> awaited = new ArrayList<>();
  private final Queue<Log> ready =
      new PriorityQueue<>(Comparator.comparingLong(Log::nanos).thenComparingInt(Log::rank));
  private boolean complete;
  private int opened;

  SortedLines(Readers readers, Consumer<LogPiece> out) {
    this.readers = readers;
    this.out = out;
  }

  void add(LogQuestion question) {
    unopened.add(question);
    complete = question.order() == LogQuestion.Order.SORTED_LAST;
  }

  /** Whether somebody waits for more lines. */
  boolean isBusy() {
    return complete && !(unopened.isEmpty() && awaited.isEmpty() && ready.isEmpty());
  }

  /**
   * Reads the logs that are waited for, and sends what is certain to come next.
   *
   * @param betweenReads runs after each read, which may have blocked
   * @return whether anything moved
   */
  boolean step(Runnable betweenReads) {
    if (!complete) {
      return false;
    }
    boolean moved = false;
    while (mayOpen()) {
      Deque<Outgoing> read = new ArrayDeque<>();
      readers
          .open(unopened.removeFirst(), read::add)
          .ifPresent(reader -> awaited.add(new Log(reader, read, opened++)));
    }
    for (Log log : List.copyOf(awaited)) {
      moved |= log.reader().step() != TaskOutput.Flow.IDLE;
      if (!log.read().isEmpty()) {
        awaited.remove(log);
        ready.add(log);
      }
      betweenReads.run();
    }
    while (awaited.isEmpty() && !ready.isEmpty() && !mayOpen()) {
      sendOldest();
      moved = true;
    }
    return moved;
  }

  private boolean mayOpen() {
    return !unopened.isEmpty() && readers.admitsBeside(awaited.size() + ready.size());
  }

  private void sendOldest() {
    Log log = ready.remove();
    Outgoing next = log.read().removeFirst();
    // Before the write, which fails if the manager has left.
    if (next.first().kind() == LogPiece.Kind.END) {
      readers.release(log.reader());
    } else if (log.read().isEmpty()) {
      awaited.add(log);
    } else {
      ready.add(log);
    }
    next.sendTo(out);
  }

  void close() {
    for (Log log : Stream.concat(awaited.stream(), ready.stream()).toList()) {
      log.read().forEach(Outgoing::close);
      readers.release(log.reader());
    }
  }
}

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
 * Merges the logs of several tasks by timestamp. A line is sent once every open log has yielded its
 * next line. At most one read per log is buffered. Confined to one thread.
 */
final class SortedLines {
  /** Opens and releases readers within the node's limits. */
  interface Readers {
    /** Whether another log may be opened while {@code open} logs are open. */
    boolean mayOpenAnother(int open);

    /** Opens a reader. At the node's limit it sends the task's end marker and returns empty. */
    Optional<TaskReader> open(LogQuestion question, Consumer<Outgoing> out);

    void release(TaskReader reader);
  }

  /**
   * An open log.
   *
   * @param rank decides between lines of the same time
   */
  private record Log(TaskReader reader, Deque<Outgoing> read, int rank) {
    /** A task's end marker has time 0, so it is sent at once. */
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

  /** Whether all requests have arrived and lines remain to be sent. */
  boolean isBusy() {
    return complete && !(unopened.isEmpty() && awaited.isEmpty() && ready.isEmpty());
  }

  /**
   * Reads the logs with no buffered line, and sends the lines whose order is certain.
   *
   * @param betweenReads runs after each read, which may have blocked
   * @return whether anything was read or sent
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
    return !unopened.isEmpty() && readers.mayOpenAnother(awaited.size() + ready.size());
  }

  private void sendOldest() {
    Log log = ready.remove();
    Outgoing next = log.read().removeFirst();
    // Update the bookkeeping before the write, which fails if the manager has disconnected.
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

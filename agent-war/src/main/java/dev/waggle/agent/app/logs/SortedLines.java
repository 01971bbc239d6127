package dev.waggle.agent.app.logs;

import dev.waggle.agent.adapter.engine.TaskOutput;
import dev.waggle.protocol.logs.LogFrame;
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
    Optional<TaskReader> open(LogQuestion question, Consumer<PendingLine> out);

    void release(TaskReader reader);
  }

  /**
   * An open log.
   *
   * @param rank decides between lines of the same time
   */
  private record Log(TaskReader reader, Deque<PendingLine> lines, int rank) {
    /** A task's end marker has time 0, so it is sent at once. */
    long nanos() {
      return lines.getFirst().first().nanos();
    }
  }

  private final Readers readers;
  private final Consumer<LogFrame> out;
  private final Deque<LogQuestion> unopened = new ArrayDeque<>();
  private final List<Log> needingRead = new ArrayList<>();
  private final Queue<Log> ready =
      new PriorityQueue<>(Comparator.comparingLong(Log::nanos).thenComparingInt(Log::rank));
  private boolean hasAllRequests;
  private int openedCount;

  SortedLines(Readers readers, Consumer<LogFrame> out) {
    this.readers = readers;
    this.out = out;
  }

  void add(LogQuestion question) {
    unopened.add(question);
    hasAllRequests = question.order() == LogQuestion.Order.SORTED_LAST;
  }

  /** Whether all requests have arrived and lines remain to be sent. */
  boolean isBusy() {
    return hasAllRequests && !(unopened.isEmpty() && needingRead.isEmpty() && ready.isEmpty());
  }

  /**
   * Reads the logs with no buffered line, and sends the lines whose order is certain.
   *
   * @param betweenReads runs after each read, which may have blocked
   * @return whether anything was read or sent
   */
  boolean step(Runnable betweenReads) {
    if (!hasAllRequests) {
      return false;
    }
    boolean progressed = false;
    while (mayOpen()) {
      Deque<PendingLine> lines = new ArrayDeque<>();
      readers
          .open(unopened.removeFirst(), lines::add)
          .ifPresent(reader -> needingRead.add(new Log(reader, lines, openedCount++)));
    }
    for (Log log : List.copyOf(needingRead)) {
      progressed |= log.reader().step() != TaskOutput.ReadResult.IDLE;
      if (!log.lines().isEmpty()) {
        needingRead.remove(log);
        ready.add(log);
      }
      betweenReads.run();
    }
    while (needingRead.isEmpty() && !ready.isEmpty() && !mayOpen()) {
      sendOldest();
      progressed = true;
    }
    return progressed;
  }

  private boolean mayOpen() {
    return !unopened.isEmpty() && readers.mayOpenAnother(needingRead.size() + ready.size());
  }

  private void sendOldest() {
    Log log = ready.remove();
    PendingLine next = log.lines().removeFirst();
    // Update the bookkeeping before the write, which fails if the manager has disconnected.
    if (next.first().kind() == LogFrame.Kind.END) {
      readers.release(log.reader());
    } else if (log.lines().isEmpty()) {
      needingRead.add(log);
    } else {
      ready.add(log);
    }
    next.sendTo(out);
  }

  void close() {
    for (Log log : Stream.concat(needingRead.stream(), ready.stream()).toList()) {
      log.lines().forEach(PendingLine::close);
      readers.release(log.reader());
    }
  }
}

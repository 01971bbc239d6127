package dev.waggle.manager.core.agents.logs;

import dev.waggle.model.id.NodeId;
import dev.waggle.model.id.TaskId;
import dev.waggle.protocol.logs.LogFrame;
import dev.waggle.protocol.logs.LogQuestion;
import dev.waggle.protocol.logs.LogSelection;
import java.nio.ByteBuffer;
import java.util.LinkedHashMap;
import java.util.Map;
import java.util.Optional;
import java.util.OptionalLong;
import java.util.Set;
import java.util.function.Predicate;

/** The logs that one client still wants from one node, and the agent connection ("call") in use. */
final class NodeLogs implements Calls.Listener {
  /** The read timeout; agents send every second. Only time spent waiting for the node counts. */
  static final long READ_TIMEOUT_MILLIS = 5_000;

  /** The interval at which an agent reconnects to a manager. */
  static final long REDIAL_MILLIS = 1_000;

  private final NodeId id;
  private final boolean sorted;
  private final Runnable wakeUp;

  /** The remaining selection of each unfinished task, from which a new call can resume. */
  private final Map<TaskId, LogSelection> selections = new LinkedHashMap<>();

  private final FailedReads failed = new FailedReads();

  private Optional<Calls.Call> call = Optional.empty();
  private ByteBuffer unread = ByteBuffer.allocate(0);
  private OptionalLong waitsSince = OptionalLong.empty();
  private long nextCallMillis = Long.MIN_VALUE;
  private String failure = "";
  private int missingBytes;

  /**
   * @param sorted whether the node sorts the lines; if so, add all tasks before the call
   */
  NodeLogs(NodeId id, boolean sorted, Runnable wakeUp) {
    this.id = id;
    this.sorted = sorted;
    this.wakeUp = wakeUp;
  }

  NodeId id() {
    return id;
  }

  /** Returns a live view of the unfinished tasks. Removing a task stops reading its log. */
  Set<TaskId> tasks() {
    return selections.keySet();
  }

  void request(TaskId task, LogSelection selection) {
    selections.put(task, selection);
    call.ifPresent(open -> open.send(new LogQuestion(task, selection).encoded()));
  }

  /**
   * Calls the node, unless a call is open or has just failed.
   *
   * @param beganNanos the request's time, from which a delayed call with {@code --tail 0} reads
   */
  void call(Calls calls, long nowMillis, long beganNanos) {
    if (call.isPresent() || nowMillis < nextCallMillis) {
      return;
    }
    if (nowMillis >= REDIAL_MILLIS) {
      selections.replaceAll((_, selection) ->
          selection.follow() && selection.tail() == 0 ? selection.allSince(beganNanos) : selection);
    }
    call = calls.call(id, this);
    if (call.isPresent() || (calls.isRedialing(id) && !calls.isFull(id))) {
      waitsSince = OptionalLong.empty();
    }
    call.ifPresent(open -> {
      ByteBuffer all =
          ByteBuffer.allocate(1 + selections.size() * LogQuestion.BYTES).put(LogQuestion.CALL_TYPE);
      selections.forEach((task, selection) -> {
        boolean last = all.remaining() == LogQuestion.BYTES;
        all.put(new LogQuestion(task, selection, order(last)).encoded());
      });
      open.send(all.array());
      failed.cancelRetries();
    });
  }

  private LogQuestion.Order order(boolean last) {
    if (!sorted) {
      return LogQuestion.Order.ANY;
    }
    return last ? LogQuestion.Order.SORTED_LAST : LogQuestion.Order.SORTED;
  }

  /** Asks again for followed tasks that could not be read, unless they are gone meanwhile. */
  void retryFailed(Predicate<TaskId> exists, long nowMillis) {
    for (TaskId task : failed.waiting()) {
      if (!exists.test(task)) {
        selections.remove(task);
        failed.forget(task);
      }
    }
    for (TaskId task : failed.takeDue(nowMillis)) {
      Optional.ofNullable(selections.get(task)).ifPresent(selection -> request(task, selection));
    }
  }

  /** Returns the next buffered piece. If there is none, requests more data. */
  Optional<LogFrame> next(long nowMillis) {
    try {
      Optional<LogFrame> logFrame = LogFrame.decode(unread);
      if (logFrame.isPresent()) {
        trackProgress(logFrame.get());
        waitsSince = OptionalLong.empty();
        return logFrame.map(it -> it.kind() == LogFrame.Kind.END ? onEnd(it, nowMillis) : it);
      }
      call.ifPresent(Calls.Call::read);
    } catch (IllegalArgumentException e) {
      failure = "sent unreadable data (" + e.getMessage() + ")";
    }
    waitsSince = OptionalLong.of(waitsSince.orElse(nowMillis));
    return Optional.empty();
  }

  private void trackProgress(LogFrame logFrame) {
    LogFrame.Kind kind = logFrame.kind();
    boolean isValid =
        switch (kind) {
          case ALIVE -> missingBytes == 0 && logFrame.rest() == 0;
          case END ->
              missingBytes == 0 && logFrame.rest() == 0 && selections.containsKey(logFrame.task());
          case STDOUT, STDERR ->
              missingBytes == 0
                  && logFrame.text().hasRemaining()
                  && selections.containsKey(logFrame.task());
          case MORE ->
              missingBytes > 0 && missingBytes == logFrame.text().remaining() + logFrame.rest();
        };
    if (!isValid) {
      throw new IllegalArgumentException("unexpected log frame");
    }
    missingBytes = logFrame.rest();
    if (kind != LogFrame.Kind.END && kind != LogFrame.Kind.ALIVE && missingBytes == 0) {
      selections.computeIfPresent(
          logFrame.task(), (_, selection) -> selection.allSince(logFrame.nanos() + 1));
      failed.forget(logFrame.task());
    }
  }

  /** Handles the end of a task's log. Strips an error that the client was already warned of. */
  private LogFrame onEnd(LogFrame end, long nowMillis) {
    LogSelection selection = selections.get(end.task());
    if (end.text().hasRemaining() && selection != null && selection.follow()) {
      return failed.add(end.task(), nowMillis) ? end : LogFrame.end(end.task(), "");
    }
    selections.remove(end.task());
    failed.forget(end.task());
    return end;
  }

  /** Returns the number of bytes still missing from the current line. */
  int missingBytes() {
    return missingBytes;
  }

  /** Resets the timeout while the node is not being read, since that is not its fault. */
  void resetTimeout() {
    waitsSince = OptionalLong.empty();
  }

  /** Returns why to give up after {@link #next} was empty, as text to follow the node's name. */
  Optional<String> fault(Calls calls, long nowMillis) {
    long waited = nowMillis - waitsSince.orElse(nowMillis);
    if (!failure.isEmpty()) {
      return Optional.of(failure);
    }
    if (call.isPresent()) {
      return waited < READ_TIMEOUT_MILLIS ? Optional.empty() : Optional.of("does not answer");
    }
    if (waited < REDIAL_MILLIS) {
      return Optional.empty();
    }
    return Optional.of(
        calls.isFull(id)
            ? "was skipped, because too many calls to nodes are open through this manager:"
                + " close other logs, or read those of one task"
            : "is not connected to this manager, or runs a version that cannot send logs");
  }

  /** Ends the call. The next call resumes after the last complete line of each task. */
  void abortCall(long nowMillis) {
    if (call.isPresent()) {
      nextCallMillis = nowMillis + REDIAL_MILLIS;
    }
    closeCall();
    unread = ByteBuffer.allocate(0);
    failure = "";
    missingBytes = 0;
  }

  void closeCall() {
    call.ifPresent(Calls.Call::close);
    call = Optional.empty();
  }

  @Override
  public void onData(byte[] bytes) {
    unread = ByteBuffer.allocate(unread.remaining() + bytes.length).put(unread).put(bytes).flip();
    wakeUp.run();
  }

  @Override
  public void onClosed() {
    failure = "closed the connection";
    wakeUp.run();
  }
}

package dev.waggle.manager.core.agents.logs;

import dev.waggle.manager.core.state.ClusterState;
import dev.waggle.model.id.NodeId;
import dev.waggle.model.id.TaskId;
import dev.waggle.model.meta.FrozenText;
import dev.waggle.model.object.Node;
import dev.waggle.model.object.Task;
import dev.waggle.model.object.node.NodeState;
import dev.waggle.model.task.TaskState;
import dev.waggle.protocol.logs.LogFrame;
import dev.waggle.protocol.logs.LogSelection;
import dev.waggle.protocol.logs.LogTime;
import java.nio.ByteBuffer;
import java.nio.charset.StandardCharsets;
import java.time.Instant;
import java.util.ArrayDeque;
import java.util.Comparator;
import java.util.Deque;
import java.util.HashSet;
import java.util.List;
import java.util.Optional;
import java.util.PriorityQueue;
import java.util.Queue;
import java.util.Set;

/**
 * Merges the logs from all nodes into one response, reading only as fast as the client does. With
 * {@code --follow}, lines are passed on as they arrive. Otherwise they are sorted by time: each
 * node sorts its own, and this class merges them. Confined to one thread.
 */
public final class LogMerge implements LogStream {
  /** How long to wait for this manager to reach the leader's index before using its state. */
  private static final long CATCH_UP_MILLIS = 5_000;

  /** Throttles the scan for new tasks in proportion to the service's size. */
  private static final int TASKS_PER_MILLI = 5;

  /** The response to the client. */
  public interface Output {
    boolean hasRoom();

    void write(ByteBuffer bytes);
  }

  /** The next line of a node. */
  private record Head(NodeLogs node, LogFrame line) {}

  private final LogQuery logQuery;
  private final LogFormatter formatter;
  private final Calls calls;
  private final Output out;
  private final Runnable wakeUp;
  private final long beganNanos;

  /** Served round-robin. A node that is in the middle of a line stays first. */
  private final Deque<NodeLogs> nodes = new ArrayDeque<>();

  /** The lines waiting to be merged. Their nodes are paused, and are not in {@link #nodes}. */
  private final Queue<Head> heads =
      new PriorityQueue<>(
          Comparator.comparingLong((Head head) -> head.line().nanos())
              .thenComparing(head -> head.node().id().value()));

  private final Set<TaskId> requestedTasks = new HashSet<>();
  private final Set<NodeId> warnedNodes = new HashSet<>();
  private final Deque<ByteBuffer> warnings = new ArrayDeque<>();
  private long scannedIndex = -1;
  private long nextScanMillis;
  private long nowMillis;
  private int padding;

  /**
   * @param wakeUp schedules a {@link #pump}
   */
  public LogMerge(
      LogQuery logQuery, boolean idsOnly, Calls calls, Output out, Runnable wakeUp, Instant began) {
    this.logQuery = logQuery;
    this.formatter = new LogFormatter(logQuery, idsOnly);
    this.calls = calls;
    this.out = out;
    this.wakeUp = wakeUp;
    this.beganNanos = LogTime.nanos(began);
  }

  @Override
  public boolean pump(ClusterState state, long millis) {
    nowMillis = millis;
    if (state.appliedIndex() < logQuery.index() && millis < CATCH_UP_MILLIS) {
      return false;
    }
    boolean changed = logQuery.selection().follow() && state.appliedIndex() != scannedIndex;
    if (scannedIndex < 0 || (changed && millis >= nextScanMillis && out.hasRoom())) {
      scanTasks(state);
    }
    readNodes(state);
    while (nodes.isEmpty() && !heads.isEmpty() && writePaddingAndWarnings()) {
      Head oldest = heads.remove();
      out.write(formatter.line(oldest.node().id().value(), oldest.line()));
      nodes.add(oldest.node());
      readNodes(state);
    }
    if (!writePaddingAndWarnings()) {
      nodes.forEach(NodeLogs::resetTimeout);
      return false;
    }
    return hasNoMoreLines() && !(logQuery.selection().follow() && logQuery.existsIn(state));
  }

  private boolean hasNoMoreLines() {
    return nodes.isEmpty() && heads.isEmpty();
  }

  private void readNodes(ClusterState state) {
    for (int left = nodes.size(); left > 0 && writePaddingAndWarnings(); left--) {
      NodeLogs node = nodes.getFirst();
      Optional<LogFrame> nextLine = readNode(node, state);
      if (nextLine.isEmpty() && node.missingBytes() > 0) {
        nodes.stream().skip(1).forEach(NodeLogs::resetTimeout);
        break;
      }
      nodes.removeFirst();
      if (nextLine.isPresent()) {
        heads.add(new Head(node, nextLine.get()));
      } else if (node.tasks().isEmpty()) {
        node.closeCall();
      } else {
        nodes.addLast(node);
      }
    }
  }

  @Override
  public void close() {
    nodes.forEach(NodeLogs::closeCall);
    nodes.clear();
    heads.forEach(head -> head.node().closeCall());
    heads.clear();
  }

  private void scanTasks(ClusterState state) {
    boolean first = scannedIndex < 0;
    // Oldest first: a node that cannot open all logs at once opens them in the requested order.
    List<Task> tasks =
        logQuery.tasksIn(state).stream().sorted(Comparator.comparing(Task::createdAt)).toList();
    scannedIndex = state.appliedIndex();
    nextScanMillis = nowMillis + tasks.size() / TASKS_PER_MILLI;
    requestedTasks.removeIf(task -> !state.tasks().contains(task));
    warnedNodes.removeIf(node -> !state.nodes().contains(node));
    // A task that starts after the request is read from its first line.
    LogSelection selection = first ? logQuery.selection() : logQuery.selection().allSince(0);
    for (Task task : tasks) {
      if (mayHaveOutput(task) && requestedTasks.add(task.id())) {
        logsOf(task.nodeId().orElseThrow())
            .request(task.id(), task.state().isTerminal() ? selection.withoutFollow() : selection);
      }
    }
    if (first) {
      warnOfUnplaced(tasks);
    }
  }

  static boolean mayHaveOutput(Task task) {
    return task.nodeId().isPresent()
        && task.state().isAfter(TaskState.READY)
        && task.state() != TaskState.REJECTED;
  }

  private void warnOfUnplaced(List<Task> tasks) {
    List<Task> unplaced =
        tasks.stream()
            .filter(
                task -> task.nodeId().isEmpty() && task.desiredState().isBefore(TaskState.SHUTDOWN))
            .toList();
    if (!unplaced.isEmpty()) {
      String subject = unplaced.size() == 1 ? "this task has" : unplaced.size() + " tasks have";
      warn("", unplaced.getFirst().id(), subject + " no node yet: docker service ps says why");
    }
  }

  private NodeLogs logsOf(NodeId id) {
    for (NodeLogs node : nodes) {
      if (node.id().equals(id)) {
        return node;
      }
    }
    nodes.addLast(new NodeLogs(id, !logQuery.selection().follow(), wakeUp));
    return nodes.getLast();
  }

  /**
   * Writes the node's buffered output. In sorted mode, returns its next line for merging instead.
   */
  private Optional<LogFrame> readNode(NodeLogs node, ClusterState state) {
    Optional<Node> stored = state.nodes().get(node.id());
    boolean down = stored.filter(it -> it.status().state() != NodeState.DOWN).isEmpty();
    if (!down) {
      node.call(calls, nowMillis, beganNanos);
    }
    node.retryFailed(state.tasks()::contains, nowMillis);
    while (writePaddingAndWarnings() && !node.tasks().isEmpty()) {
      Optional<LogFrame> logFrame = node.next(nowMillis);
      if (logFrame.isEmpty()) {
        (down
                ? Optional.of(stored.isPresent() ? "is down" : "was removed")
                : node.fault(calls, nowMillis))
            .ifPresent(why -> onNodeFailure(node, state, why));
        break;
      }
      if (!logQuery.selection().follow() && logFrame.get().beginsLine()) {
        return logFrame;
      }
      writeLogFrame(node, logFrame.get());
      if (logFrame.get().kind() == LogFrame.Kind.MORE && node.missingBytes() == 0) {
        wakeUp.run(); // serve the nodes that have waited for this long line first
        break;
      }
    }
    return Optional.empty();
  }

  private void writeLogFrame(NodeLogs node, LogFrame logFrame) {
    warnedNodes.remove(node.id());
    switch (logFrame.kind()) {
      case STDOUT, STDERR -> out.write(formatter.line(node.id().value(), logFrame));
      case MORE -> out.write(logFrame.text());
      case END -> {
        if (logFrame.text().hasRemaining()) {
          warn(
              node.id().value(),
              logFrame.task(),
              FrozenText.INCOMPLETE_LOGS.text(StandardCharsets.UTF_8.decode(logFrame.text())));
        }
      }
      case ALIVE -> {}
    }
  }

  private void onNodeFailure(NodeLogs node, ClusterState state, String why) {
    padding = logQuery.terminal() ? Math.min(1, node.missingBytes()) : node.missingBytes();
    node.abortCall(nowMillis);
    node.tasks().removeIf(task -> !state.tasks().contains(task));
    Optional<Node> stored = state.nodes().get(node.id());
    if (!node.tasks().isEmpty() && warnedNodes.add(node.id())) {
      String name =
          stored.map(Node::hostname).filter(it -> !it.isEmpty()).orElse(node.id().value());
      warn(
          node.id().value(),
          node.tasks().iterator().next(),
          FrozenText.INCOMPLETE_LOGS.text("node " + name + " " + why));
    }
    if (!logQuery.selection().follow() || stored.isEmpty() || !logQuery.existsIn(state)) {
      node.tasks().clear();
    }
  }

  private void warn(String node, TaskId task, String message) {
    if (logQuery.selection().stderr()) {
      warnings.add(formatter.warning(node, task, beganNanos + nowMillis * 1_000_000, message));
    }
  }

  /**
   * Pads a truncated line to the length in its frame header, then writes the warnings. In sorted
   * output, warnings come last, since their timestamps are the newest.
   *
   * @return whether that is done and the output has room for more
   */
  private boolean writePaddingAndWarnings() {
    while (out.hasRoom()) {
      if (padding > 0) {
        int chunk = Math.min(padding, LogFrame.TEXT_BYTES);
        padding -= chunk;
        out.write(
            StandardCharsets.US_ASCII.encode(" ".repeat(chunk - 1) + (padding == 0 ? "\n" : " ")));
      } else if (warnings.isEmpty() || !(logQuery.selection().follow() || hasNoMoreLines())) {
        return true;
      } else {
        out.write(warnings.removeFirst());
      }
    }
    return false;
  }
}

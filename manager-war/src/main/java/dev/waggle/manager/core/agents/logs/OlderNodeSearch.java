package dev.waggle.manager.core.agents.logs;

import static java.nio.charset.StandardCharsets.UTF_8;

import dev.waggle.manager.core.state.ClusterState;
import dev.waggle.model.id.NodeId;
import dev.waggle.model.id.TaskId;
import dev.waggle.model.object.Task;
import dev.waggle.protocol.logs.LineFilter;
import dev.waggle.protocol.logs.LogFrame;
import dev.waggle.protocol.logs.LogOrigin;
import dev.waggle.protocol.logs.LogSearch;
import dev.waggle.protocol.logs.SearchFrame;
import dev.waggle.protocol.logs.SearchFrame.Kind;
import dev.waggle.protocol.logs.WholeLines;
import java.util.ArrayDeque;
import java.util.Comparator;
import java.util.Deque;
import java.util.HashMap;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;

/** Answers a search for a node of 0.5 or older: it reads the node's live logs, and filters here. */
final class OlderNodeSearch {
  private final Calls calls;
  private final NodeLogs logs;
  private final Map<TaskId, WholeLines> tasks = new HashMap<>();
  private final Deque<SearchFrame> frames = new ArrayDeque<>();
  private Optional<LogFrame> lineBegin = Optional.empty();

  OlderNodeSearch(NodeId node, ClusterState state, LogSearch search, Calls calls, Runnable wakeUp) {
    this.calls = calls;
    this.logs = new NodeLogs(node, true, wakeUp);
    warn("runs an older version, which keeps no lines of removed tasks: upgrade it");
    state.tasksOn(node).stream()
        .filter(LogMerge::mayHaveOutput)
        .sorted(Comparator.comparing(Task::createdAt))
        .forEach(task ->
            state
                .specWithDefaultsOf(task)
                .flatMap(it ->
                    LogOrigin.of(task, it.taskTemplate(), it.serviceName(), it.serviceLabels()))
                .filter(search::selects)
                .ifPresent(origin -> request(origin, task.state().isTerminal(), search)));
  }

  private void request(LogOrigin origin, boolean hasEnded, LogSearch search) {
    LineFilter filter =
        new LineFilter(search.lines(), line -> frames.add(SearchFrame.of(origin, hasEnded, line)));
    tasks.put(origin.task(), new WholeLines(filter));
    logs.request(origin.task(), search.selection());
  }

  Optional<SearchFrame> next(long millis) {
    while (frames.isEmpty() && !logs.tasks().isEmpty()) {
      logs.call(calls, millis, 0);
      Optional<LogFrame> frame = logs.next(millis);
      if (frame.isPresent()) {
        take(frame.get());
        continue;
      }
      Optional<String> fault = logs.fault(calls, millis);
      if (fault.isEmpty()) {
        return Optional.empty();
      }
      warn(fault.get() + ", so lines are missing");
      logs.tasks().clear();
    }
    return Optional.of(frames.isEmpty() ? SearchFrame.of(Kind.END, "") : frames.remove());
  }

  private void take(LogFrame frame) {
    if (frame.beginsLine()) {
      lineBegin = Optional.of(frame);
    }
    if (frame.kind() == LogFrame.Kind.END) {
      Objects.requireNonNull(tasks.remove(frame.task())).flush();
      if (frame.text().hasRemaining()) {
        warn("cannot read all lines: " + UTF_8.decode(frame.text()));
      }
    } else if (frame.kind() != LogFrame.Kind.ALIVE) {
      LogFrame first = lineBegin.orElseThrow();
      Objects.requireNonNull(tasks.get(first.task()))
          .add(first.kind() == LogFrame.Kind.STDERR, first.nanos(), frame.text());
    }
  }

  private void warn(String text) {
    frames.add(SearchFrame.of(Kind.WARNING, text));
  }

  void resetTimeout() {
    logs.resetTimeout();
  }

  void close() {
    logs.closeCall();
  }
}

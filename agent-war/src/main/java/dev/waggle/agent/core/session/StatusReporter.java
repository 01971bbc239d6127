package dev.waggle.agent.core.session;

import dev.waggle.agent.core.node.NodeTasks;
import dev.waggle.agent.core.report.StatusOutbox;
import dev.waggle.protocol.AgentMessage.Statuses;
import dev.waggle.protocol.TaskStatusUpdate;
import java.util.List;
import java.util.Optional;
import java.util.OptionalLong;

/**
 * What the managers are told of the tasks, one report at a time.
 *
 * <pre>
 * no session, or a report under way        nothing
 * the last one was not taken               nothing for 200 ms
 * a new session that was not told all      all tasks, at once
 * a status is due                          what is to be told, due or not: 1,000 tasks at most
 * </pre>
 *
 * Confined to the thread of its owner.
 */
public final class StatusReporter {
  private static final int BATCH = 1_000;
  private static final long RETRY_MILLIS = 200;

  private boolean open;
  private boolean allDue;
  private boolean shutsDown;
  private boolean announced;
  private Optional<Statuses> underWay = Optional.empty();
  private long notBeforeMillis;

  /**
   * A session is open: it begins with all tasks. What was under way in the one before may never be
   * answered, and is not waited for.
   */
  public void opened(long nowMillis) {
    open = true;
    allDue = true;
    announced = false;
    underWay = Optional.empty();
    notBeforeMillis = nowMillis;
  }

  /** From now on each report says that the machine shuts down: a new session makes a node Ready. */
  void announceShutdown() {
    allDue |= !shutsDown;
    shutsDown = true;
  }

  /** Whether the leader of the last session has committed that. */
  boolean hasAnnounced() {
    return announced;
  }

  /** The session is over. */
  public void ended() {
    open = false;
  }

  /** When {@link #next} has something to send; empty while nothing is to be sent. */
  public OptionalLong dueMillis(StatusOutbox outbox) {
    if (underWay.isPresent() || !open) {
      return OptionalLong.empty();
    }
    OptionalLong due = allDue ? OptionalLong.of(notBeforeMillis) : outbox.dueMillis();
    return due.stream().map(at -> Math.max(at, notBeforeMillis)).findFirst();
  }

  /** What to send now; {@link #answered} is to follow. */
  public Optional<Statuses> next(NodeTasks tasks, long nowMillis) {
    OptionalLong due = dueMillis(tasks.outbox());
    if (due.isEmpty() || nowMillis < due.getAsLong()) {
      return Optional.empty();
    }
    Statuses said = new Statuses(allDue, allDue ? all(tasks) : tasks.outbox().batch(BATCH));
    underWay = Optional.of(shutsDown ? said.announcingShutdown() : said);
    allDue = false;
    return underWay;
  }

  private static List<TaskStatusUpdate> all(NodeTasks tasks) {
    return tasks.tasks().values().stream()
        .filter(task -> !task.withdrawn())
        .map(task -> new TaskStatusUpdate(task.id(), task.status()))
        .toList();
  }

  /**
   * The managers have answered, or do not.
   *
   * @param taken whether what was sent is in the replicated state
   */
  public void answered(Statuses sent, boolean taken, long nowMillis) {
    if (underWay.filter(report -> report == sent).isEmpty()) {
      return; // the answer to a report of an earlier session, which may have said the same
    }
    underWay = Optional.empty();
    announced |= taken && sent.shutdown().isPresent();
    if (!taken) {
      allDue |= sent.full();
      notBeforeMillis = nowMillis + RETRY_MILLIS;
    }
  }
}

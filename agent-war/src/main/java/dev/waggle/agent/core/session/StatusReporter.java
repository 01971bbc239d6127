package dev.waggle.agent.core.session;

import dev.waggle.agent.core.node.NodeTasks;
import dev.waggle.agent.core.report.StatusOutbox;
import dev.waggle.protocol.AgentMessage.Statuses;
import dev.waggle.protocol.TaskStatusUpdate;
import java.util.List;
import java.util.Optional;
import java.util.OptionalLong;

/**
 * Decides which task statuses to send to the managers, one report at a time.
 *
 * <pre>
 * no session, or a report under way        nothing
 * the last report has failed               nothing for 200 ms
 * no full report in this session yet       all tasks, at once
 * a status is due                          all queued statuses, due or not: 1,000 tasks at most
 * </pre>
 *
 * Confined to the thread of its owner.
 */
public final class StatusReporter {
  private static final int BATCH = 1_000;
  private static final long RETRY_MILLIS = 200;

  private boolean inSession;
  private boolean fullReportDue;
  private boolean shutsDown;
  private boolean announced;
  private Optional<Statuses> inFlight = Optional.empty();
  private long notBeforeMillis;

  /** Starts a session with a full report. A pending report of the last session is abandoned. */
  public void onSessionOpened(long nowMillis) {
    inSession = true;
    fullReportDue = true;
    announced = false;
    inFlight = Optional.empty();
    notBeforeMillis = nowMillis;
  }

  /** Flags the shutdown in every later report, because a new session makes the node Ready. */
  void announceShutdown() {
    fullReportDue |= !shutsDown;
    shutsDown = true;
  }

  /** Whether the leader of the last session has committed the shutdown announcement. */
  boolean hasAnnounced() {
    return announced;
  }

  public void onSessionEnded() {
    inSession = false;
  }

  /** When {@link #next} has something to send; empty while nothing is to be sent. */
  public OptionalLong dueMillis(StatusOutbox outbox) {
    if (inFlight.isPresent() || !inSession) {
      return OptionalLong.empty();
    }
    OptionalLong due = fullReportDue ? OptionalLong.of(notBeforeMillis) : outbox.dueMillis();
    return due.stream().map(at -> Math.max(at, notBeforeMillis)).findFirst();
  }

  /** Returns the report to send now, if any. Pass its outcome to {@link #onResult}. */
  public Optional<Statuses> next(NodeTasks tasks, long nowMillis) {
    OptionalLong due = dueMillis(tasks.outbox());
    if (due.isEmpty() || nowMillis < due.getAsLong()) {
      return Optional.empty();
    }
    Statuses statuses =
        new Statuses(fullReportDue, fullReportDue ? all(tasks) : tasks.outbox().batch(BATCH));
    inFlight = Optional.of(shutsDown ? statuses.announcingShutdown() : statuses);
    fullReportDue = false;
    return inFlight;
  }

  private static List<TaskStatusUpdate> all(NodeTasks tasks) {
    return tasks.tasks().values().stream()
        .filter(task -> !task.withdrawn())
        .map(task -> new TaskStatusUpdate(task.id(), task.status()))
        .toList();
  }

  /** Records the outcome of a report. {@code committed} says whether it was committed. */
  public void onResult(Statuses sent, boolean committed, long nowMillis) {
    if (inFlight.filter(report -> report == sent).isEmpty()) {
      return; // a report of an earlier session, even if its content is equal
    }
    inFlight = Optional.empty();
    announced |= committed && sent.shutdown().isPresent();
    if (!committed) {
      fullReportDue |= sent.full();
      notBeforeMillis = nowMillis + RETRY_MILLIS;
    }
  }
}

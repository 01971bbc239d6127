package dev.waggle.agent.core.report;

import dev.waggle.model.id.TaskId;
import dev.waggle.model.task.TaskStatus;
import dev.waggle.protocol.TaskStatusUpdate;
import java.util.List;
import java.util.Map;
import java.util.OptionalLong;
import java.util.TreeMap;

/**
 * The newest status of each task that the managers have not acknowledged. An observed state never
 * goes back. Each status has a deadline, so that a transient state can be replaced by the next one
 * before a report is sent. Confined to the thread of its owner; bounded by the number of tasks.
 */
public final class StatusOutbox {
  private final Map<TaskId, Waiting> newest = new TreeMap<>();

  private record Waiting(TaskStatus status, long dueMillis) {}

  /**
   * Queues a status, replacing the task's previous one.
   *
   * @param dueMillis the deadline; the replaced status's deadline applies if it is earlier
   * @return false if a later state is already queued
   */
  public boolean put(TaskId task, TaskStatus status, long dueMillis) {
    Waiting old = newest.get(task);
    if (old != null && status.state().isBefore(old.status().state())) {
      return false;
    }
    long due = old == null ? dueMillis : Math.min(old.dueMillis(), dueMillis);
    newest.put(task, new Waiting(status, due));
    return true;
  }

  /** Moves the deadline of the task's queued status forward to {@code dueMillis}. */
  public void advanceDeadline(TaskId task, long dueMillis) {
    newest.computeIfPresent(
        task, (_, old) -> new Waiting(old.status(), Math.min(old.dueMillis(), dueMillis)));
  }

  /** Returns the earliest deadline; empty if nothing is queued. */
  public OptionalLong dueMillis() {
    return newest.values().stream().mapToLong(Waiting::dueMillis).min();
  }

  /** Returns up to {@code limit} statuses by task id, due or not, without removing them. */
  public List<TaskStatusUpdate> batch(int limit) {
    return newest.entrySet().stream()
        .limit(limit)
        .map(e -> new TaskStatusUpdate(e.getKey(), e.getValue().status()))
        .toList();
  }

  /** Removes the acknowledged statuses, unless they have changed since they were sent. */
  public void acknowledge(List<TaskStatusUpdate> sent) {
    for (TaskStatusUpdate update : sent) {
      Waiting old = newest.get(update.taskId());
      if (old != null && old.status().equals(update.status())) {
        newest.remove(update.taskId());
      }
    }
  }

  /** Drops the status of a withdrawn task. */
  public void forget(TaskId task) {
    newest.remove(task);
  }
}

package dev.waggle.manager.core.agents.logs;

import dev.waggle.model.id.TaskId;
import java.util.HashMap;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;

/**
 * Schedules retries for followed tasks whose logs their node could not read. The pauses grow, since
 * some log drivers can never be read.
 */
final class FailedReads {
  private static final long MIN_PAUSE_MILLIS = 1_000;
  private static final long MAX_PAUSE_MILLIS = 60_000;

  private final Map<TaskId, Long> failingSince = new HashMap<>();
  private final Map<TaskId, Long> dueAt = new LinkedHashMap<>();

  /** Schedules a retry. Returns whether this is the task's first failure since its last line. */
  boolean add(TaskId task, long nowMillis) {
    Long since = failingSince.putIfAbsent(task, nowMillis);
    long pause = since == null ? 0 : Math.min(nowMillis - since, MAX_PAUSE_MILLIS);
    dueAt.put(task, nowMillis + Math.max(MIN_PAUSE_MILLIS, pause));
    return since == null;
  }

  /** Resets the backoff when the task has delivered a line or is no longer wanted. */
  void forget(TaskId task) {
    failingSince.remove(task);
    dueAt.remove(task);
  }

  Set<TaskId> waiting() {
    return Set.copyOf(dueAt.keySet());
  }

  /** Cancels all pending retries, because a new call requests all tasks. */
  void cancelRetries() {
    dueAt.clear();
  }

  /** Removes and returns the tasks whose retry is due. */
  List<TaskId> takeDue(long nowMillis) {
    List<TaskId> due =
        dueAt.entrySet().stream()
            .filter(it -> it.getValue() <= nowMillis)
            .map(Map.Entry::getKey)
            .toList();
    due.forEach(dueAt::remove);
    return due;
  }
}

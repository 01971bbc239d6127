package dev.waggle.manager.core.deciders.restart;

import dev.waggle.model.object.Task;
import dev.waggle.model.object.service.TaskMove;
import dev.waggle.model.task.TaskState;
import java.time.Duration;
import java.util.Comparator;
import java.util.List;

/**
 * The restarts of a slot, derived from its stored tasks; the reaper keeps enough of them. Among
 * consecutive tasks with the same spec version and job iteration, each but the oldest is a restart.
 * Tasks created by a rollback, by the rebalancer or for a machine's shutdown do not count.
 */
record RestartHistory(List<Task> restarts) {

  /** The history that counts for {@code ended}. */
  static RestartHistory of(Task ended, List<Task> slot) {
    List<Task> newestFirst =
        slot.stream()
            .filter(t -> t.desiredState() != TaskState.REMOVE)
            .filter(t -> createdAt(t) <= createdAt(ended))
            .sorted(Comparator.comparingLong(RestartHistory::createdAt).reversed())
            .toList();
    List<Task> sameSpec = newestFirst.stream().takeWhile(t -> hasSameSpecAndRun(t, ended)).toList();
    return new RestartHistory(
        sameSpec.stream()
            .limit(Math.max(0, sameSpec.size() - 1))
            .filter(t -> t.bookkeeping().move().map(TaskMove::drain).orElse(true))
            .filter(t -> t.bookkeeping().handover().isEmpty())
            .toList());
  }

  private static boolean hasSameSpecAndRun(Task task, Task ended) {
    return task.bookkeeping().specVersion() == ended.bookkeeping().specVersion()
        && task.jobIteration().equals(ended.jobIteration());
  }

  private static long createdAt(Task task) {
    return task.bookkeeping().createdAtMillis();
  }

  /** Restarts within {@code window} before the instant; all of them if the window is zero. */
  long countWithin(Duration window, long instantMillis) {
    if (window.isZero()) {
      return restarts.size();
    }
    long from = instantMillis - window.toMillis();
    return restarts.stream()
        .mapToLong(task -> task.bookkeeping().createdAtMillis())
        .filter(created -> created > from && created < instantMillis)
        .count();
  }
}

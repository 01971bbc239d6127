package dev.waggle.manager.core.deciders.restart;

import dev.waggle.model.object.Task;
import dev.waggle.model.task.TaskState;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.stream.Stream;

/**
 * The restarts of a slot, derived from its stored tasks; the reaper keeps enough of them. Among
 * consecutive tasks with the same spec version and job iteration, each but the oldest is a restart.
 * Tasks created by a rollback, by a move or after a task that did not fail do not count.
 */
public record RestartHistory(List<Task> newestFirst) {

  /** The history that counts for {@code ended}. */
  public static RestartHistory of(Task ended, List<Task> slot) {
    List<Task> newestFirst =
        slot.stream()
            .filter(t -> t.desiredState() != TaskState.REMOVE)
            .filter(t -> createdAt(t) <= createdAt(ended))
            .sorted(Comparator.comparingLong(RestartHistory::createdAt).reversed())
            .toList();
    return new RestartHistory(
        newestFirst.stream().takeWhile(t -> hasSameSpecAndRun(t, ended)).toList());
  }

  private Stream<Task> restarts() {
    return newestFirst.stream()
        .limit(Math.max(0, newestFirst.size() - 1))
        .filter(RestartHistory::counts);
  }

  private static boolean counts(Task task) {
    return task.bookkeeping().move().isEmpty() && task.bookkeeping().handover().isEmpty();
  }

  /** Returns the tasks that the count needs: the last restarts, and the task before them. */
  public List<Task> neededFor(long maxAttempts) {
    List<Task> needed = new ArrayList<>(restarts().limit(maxAttempts).toList());
    if (!needed.isEmpty()) {
      needed.add(newestFirst.get(newestFirst.indexOf(needed.getLast()) + 1));
    }
    return needed;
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
      return restarts().count();
    }
    long from = instantMillis - window.toMillis();
    return restarts()
        .mapToLong(task -> task.bookkeeping().createdAtMillis())
        .filter(created -> created > from && created < instantMillis)
        .count();
  }
}

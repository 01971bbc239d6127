package dev.waggle.agent.core.node;

import dev.waggle.agent.core.task.LocalTask;
import dev.waggle.agent.core.task.TaskAction;
import dev.waggle.model.id.TaskId;
import java.util.ArrayList;
import java.util.Collection;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.function.Predicate;

/**
 * Buffers effects until the disk has them: the newest version of each pending write, and the
 * actions that must wait for those writes. While writes fail, tasks that are not on disk yet are
 * held back for a limited time. Tasks already on disk proceed. So do stops and removals, which may
 * free the disk.
 */
public final class PendingEffects {
  /** How long a task is held up before it is left to other nodes. */
  static final long TIMEOUT_MILLIS = 60_000;

  private final SortedMap<TaskId, Optional<LocalTask>> tasks = new TreeMap<>();
  private final Set<TaskId> savedTasks = new HashSet<>();
  private final List<Effect> newEffects = new ArrayList<>();
  private final List<Delayed> delayed = new ArrayList<>();
  private Optional<Effect.StoreFence> fence = Optional.empty();

  private record Delayed(Effect.Begin begin, long sinceMillis) {}

  /** Creates an empty buffer. {@code stored} has the tasks that are already on disk. */
  public PendingEffects(Collection<LocalTask> stored) {
    stored.forEach(this::markSaved);
  }

  private void markSaved(LocalTask task) {
    if (!task.withdrawn()) {
      savedTasks.add(task.id());
    }
  }

  public void add(List<Effect> effects) {
    for (Effect effect : effects) {
      switch (effect) {
        case Effect.Store put -> tasks.put(put.task().id(), Optional.of(put.task()));
        case Effect.Forget forget -> {
          tasks.put(forget.task(), Optional.empty());
          savedTasks.remove(forget.task());
        }
        case Effect.StoreFence highest -> fence = Optional.of(highest);
        case Effect.Begin _,
            Effect.RemoveStray _,
            Effect.RemoveOrphan _,
            Effect.Cancel _,
            Effect.Resync _ -> {}
      }
      newEffects.add(effect);
    }
  }

  /** Whether there is nothing to write and nothing to begin. */
  public boolean isEmpty() {
    return newEffects.isEmpty() && delayed.isEmpty() && !hasWrites();
  }

  public boolean hasWrites() {
    return fence.isPresent() || !tasks.isEmpty();
  }

  /** The fence to be written; empty if it has not changed. */
  public Optional<Effect.StoreFence> fence() {
    return fence;
  }

  /** Returns the tasks to write. An empty value means that the task is to be deleted. */
  public Map<TaskId, Optional<LocalTask>> tasks() {
    return new TreeMap<>(tasks);
  }

  /** Records that all writes have succeeded. Returns the effects to start now, in order. */
  public List<Effect> onWritten() {
    List<Effect> toStart = new ArrayList<>(delayedActions(_ -> true));
    toStart.addAll(newEffects);
    delayed.clear();
    newEffects.clear();
    tasks.values().forEach(task -> task.ifPresent(this::markSaved));
    tasks.clear();
    fence = Optional.empty();
    return toStart;
  }

  /**
   * The fate of the buffered effects after a failed write.
   *
   * @param toStart the effects to start anyway, in order
   * @param newlyDelayed the actions that start to wait now
   * @param cancelled waiting actions that were cancelled, and end without running
   * @param timedOut actions that have waited too long, and fail without running
   */
  public record WriteFailure(
      List<Effect> toStart,
      List<Effect.Begin> newlyDelayed,
      List<Effect.Begin> cancelled,
      List<Effect.Begin> timedOut) {}

  /** Records that the write has failed. The pending writes stay for the next attempt. */
  public WriteFailure onWriteFailed(long nowMillis) {
    List<Effect> toStart = new ArrayList<>();
    List<Effect.Begin> cancelled = new ArrayList<>();
    for (Effect effect : newEffects) {
      if (effect instanceof Effect.Begin begin && createsUnsavedTask(begin)) {
        delayed.add(new Delayed(begin, nowMillis));
      } else if (effect instanceof Effect.Cancel cancel && isDelayed(cancel.task())) {
        cancelled.addAll(release(one -> isOf(one, cancel.task())));
      } else {
        toStart.add(effect);
      }
    }
    List<Effect.Begin> newlyDelayed = delayedActions(one -> newEffects.contains(one.begin()));
    newEffects.clear();
    return new WriteFailure(
        toStart,
        newlyDelayed,
        cancelled,
        release(one -> nowMillis - one.sinceMillis() >= TIMEOUT_MILLIS));
  }

  /** Whether the action creates a container that the agent would not know after a crash. */
  private boolean createsUnsavedTask(Effect.Begin begin) {
    return begin.action() instanceof TaskAction.Prepare && !savedTasks.contains(begin.task().id());
  }

  private boolean isDelayed(TaskId task) {
    return delayed.stream().anyMatch(one -> isOf(one, task));
  }

  private static boolean isOf(Delayed one, TaskId task) {
    return one.begin().task().id().equals(task);
  }

  private List<Effect.Begin> release(Predicate<Delayed> which) {
    List<Effect.Begin> released = delayedActions(which);
    delayed.removeIf(which);
    return released;
  }

  private List<Effect.Begin> delayedActions(Predicate<Delayed> which) {
    return delayed.stream().filter(which).map(Delayed::begin).toList();
  }
}

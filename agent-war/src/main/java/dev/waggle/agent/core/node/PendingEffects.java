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
  private final Set<TaskId> known = new HashSet<>();
  private final List<Effect> fresh = new ArrayList<>();
  private final List<Held> held = new ArrayList<>();
  private Optional<Effect.StoreFence> fence = Optional.empty();

  private record Held(Effect.Begin begin, long sinceMillis) {}

  /** Creates an empty buffer. {@code kept} has the tasks that are already on disk. */
  public PendingEffects(Collection<LocalTask> kept) {
    kept.forEach(this::know);
  }

  private void know(LocalTask task) {
    if (!task.withdrawn()) {
      known.add(task.id());
    }
  }

  public void add(List<Effect> effects) {
    for (Effect effect : effects) {
      if (effect instanceof Effect.Store put) {
        tasks.put(put.task().id(), Optional.of(put.task()));
      } else if (effect instanceof Effect.Forget forget) {
        tasks.put(forget.task(), Optional.empty());
        known.remove(forget.task());
      } else if (effect instanceof Effect.StoreFence highest) {
        fence = Optional.of(highest);
      }
      fresh.add(effect);
    }
  }

  /** Whether there is nothing to write and nothing to begin. */
  public boolean isEmpty() {
    return fresh.isEmpty() && held.isEmpty() && !wantsDisk();
  }

  public boolean wantsDisk() {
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
  public List<Effect> written() {
    List<Effect> now = new ArrayList<>(heldOnes(one -> true));
    now.addAll(fresh);
    held.clear();
    fresh.clear();
    tasks.values().forEach(task -> task.ifPresent(this::know));
    tasks.clear();
    fence = Optional.empty();
    return now;
  }

  /**
   * The fate of the buffered effects after a failed write.
   *
   * @param now the effects to start anyway, in order
   * @param heldUp the actions that start to wait now
   * @param brokenOff waiting actions that were cancelled, and end without running
   * @param givenUp actions that have waited too long, and fail without running
   */
  public record Refused(
      List<Effect> now,
      List<Effect.Begin> heldUp,
      List<Effect.Begin> brokenOff,
      List<Effect.Begin> givenUp) {}

  /** Records that the write has failed. The pending writes stay for the next attempt. */
  public Refused refused(long nowMillis) {
    List<Effect> now = new ArrayList<>();
    List<Effect.Begin> brokenOff = new ArrayList<>();
    for (Effect effect : fresh) {
      if (effect instanceof Effect.Begin begin && createsUnsavedTask(begin)) {
        held.add(new Held(begin, nowMillis));
      } else if (effect instanceof Effect.Cancel cancel && isHeld(cancel.task())) {
        brokenOff.addAll(release(one -> isOf(one, cancel.task())));
      } else {
        now.add(effect);
      }
    }
    List<Effect.Begin> heldUp = heldOnes(one -> fresh.contains(one.begin()));
    fresh.clear();
    return new Refused(
        now, heldUp, brokenOff, release(one -> nowMillis - one.sinceMillis() >= TIMEOUT_MILLIS));
  }

  /** Whether the action creates a container that the agent would not know after a crash. */
  private boolean createsUnsavedTask(Effect.Begin begin) {
    return begin.action() instanceof TaskAction.Prepare && !known.contains(begin.task().id());
  }

  private boolean isHeld(TaskId task) {
    return held.stream().anyMatch(one -> isOf(one, task));
  }

  private static boolean isOf(Held one, TaskId task) {
    return one.begin().task().id().equals(task);
  }

  private List<Effect.Begin> release(Predicate<Held> which) {
    List<Effect.Begin> released = heldOnes(which);
    held.removeIf(which);
    return released;
  }

  private List<Effect.Begin> heldOnes(Predicate<Held> which) {
    return held.stream().filter(which).map(Held::begin).toList();
  }
}

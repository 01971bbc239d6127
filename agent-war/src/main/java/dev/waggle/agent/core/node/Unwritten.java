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
 * Effects on their way past the disk: of what is to be kept the newest version of each thing, and
 * what must not be begun before that is written. A disk that takes nothing holds up tasks that it
 * does not know, for a while. Those that it knows go on, from whatever state it has of them; and so
 * does what ends something, for that may be what fills the disk.
 */
public final class Unwritten {
  /** How long a task is held up before it is left to other nodes. */
  static final long PATIENCE_MILLIS = 60_000;

  private final SortedMap<TaskId, Optional<LocalTask>> tasks = new TreeMap<>();
  private final Set<TaskId> known = new HashSet<>();
  private final List<Effect> fresh = new ArrayList<>();
  private final List<Held> held = new ArrayList<>();
  private Optional<Effect.StoreFence> fence = Optional.empty();

  private record Held(Effect.Begin begin, long sinceMillis) {}

  /**
   * Nothing is on its way yet.
   *
   * @param kept what the disk has
   */
  public Unwritten(Collection<LocalTask> kept) {
    kept.forEach(this::know);
  }

  private void know(LocalTask task) {
    if (!task.withdrawn()) {
      known.add(task.id());
    }
  }

  /** Takes more effects, in their order. */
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

  /** Whether something is to be written. */
  public boolean wantsDisk() {
    return fence.isPresent() || !tasks.isEmpty();
  }

  /** The fence to be written; empty if it has not changed. */
  public Optional<Effect.StoreFence> fence() {
    return fence;
  }

  /** Tasks to be written, or deleted where there is none. */
  public Map<TaskId, Optional<LocalTask>> tasks() {
    return new TreeMap<>(tasks);
  }

  /** All of it is on the disk: what may be begun now, in its order. */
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
   * What goes on while nothing can be written.
   *
   * @param now to be begun, in its order
   * @param heldUp those that begin to wait now
   * @param brokenOff held up before, and not wanted any more: they have ended without being begun
   * @param givenUp held up for too long: they have failed without being begun
   */
  public record Refused(
      List<Effect> now,
      List<Effect.Begin> heldUp,
      List<Effect.Begin> brokenOff,
      List<Effect.Begin> givenUp) {}

  /**
   * The disk has taken nothing; what is to be written stays so.
   *
   * @param nowMillis of a clock that only goes forward
   */
  public Refused refused(long nowMillis) {
    List<Effect> now = new ArrayList<>();
    List<Effect.Begin> brokenOff = new ArrayList<>();
    for (Effect effect : fresh) {
      if (effect instanceof Effect.Begin begin && makesUnknown(begin)) {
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
        now, heldUp, brokenOff, release(one -> nowMillis - one.sinceMillis() >= PATIENCE_MILLIS));
  }

  /** Of its container nobody would know after a crash. */
  private boolean makesUnknown(Effect.Begin begin) {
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

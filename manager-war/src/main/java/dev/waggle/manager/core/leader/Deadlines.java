package dev.waggle.manager.core.leader;

import dev.waggle.manager.core.deciders.reap.SessionExpiry;
import dev.waggle.manager.core.deciders.restart.CrashLoop;
import dev.waggle.manager.core.deciders.restart.DelayedStart;
import dev.waggle.manager.core.deciders.restart.Orphaning;
import dev.waggle.manager.core.deciders.update.RollingUpdater;
import dev.waggle.manager.core.rules.write.ReleaseRules;
import dev.waggle.manager.core.state.ClusterEvent;
import dev.waggle.manager.core.state.ClusterState;
import dev.waggle.manager.core.state.Draft;
import dev.waggle.manager.core.state.ObjectKind;
import dev.waggle.manager.core.state.ObjectRef;
import dev.waggle.model.id.ServiceId;
import dev.waggle.model.object.ConsoleSession;
import dev.waggle.model.object.Node;
import dev.waggle.model.object.Service;
import dev.waggle.model.object.StoredObject;
import dev.waggle.model.object.Task;
import dev.waggle.model.task.TaskState;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.TreeMap;
import java.util.stream.LongStream;

/**
 * An index of the deadlines stored in the state. When one passes, its object is marked dirty as if
 * it had changed. The index is updated incrementally with each entry. All times are cluster time in
 * milliseconds. Confined to one thread.
 */
public final class Deadlines {
  private final TreeMap<Long, Set<ObjectRef>> byTime = new TreeMap<>();
  private final Map<ObjectRef, long[]> instants = new HashMap<>();

  /** The services whose rolling-update deadlines must be recomputed. */
  private final Set<ServiceId> changed = new HashSet<>();

  /** Rebuilds the index from this state. */
  public void rebuild(ClusterState state) {
    byTime.clear();
    instants.clear();
    changed.clear();
    state.delayedTasks().forEach(task -> put(task, instantsOf(task)));
    state.loopingTasks().forEach(task -> put(task, instantsOf(task)));
    state.nodes().forEach(node -> put(node, Orphaning.deadlines(node)));
    state.consoleSessions().forEach(session -> put(session, SessionExpiry.deadlines(session)));
    changed.addAll(state.updatingServices());
    state.services().stream()
        .filter(service -> service.lastGood().isPresent())
        .forEach(service -> changed.add(service.id()));
  }

  public void onApplied(List<ClusterEvent> events) {
    events.forEach(this::update);
  }

  private void update(ClusterEvent event) {
    StoredObject object = event.after().or(event::before).orElseThrow();
    boolean exists = event.after().isPresent();
    if (object instanceof Task task) {
      put(task, exists ? instantsOf(task) : LongStream.empty());
      task.serviceId().ifPresent(changed::add);
    } else if (object instanceof Node node) {
      put(node, exists ? Orphaning.deadlines(node) : LongStream.empty());
    } else if (object instanceof Service service) {
      changed.add(service.id());
    } else if (object instanceof ConsoleSession session) {
      put(session, exists ? SessionExpiry.deadlines(session) : LongStream.empty());
    }
  }

  private static LongStream instantsOf(Task task) {
    return task.desiredState() == TaskState.READY
        ? DelayedStart.deadlines(task)
        : CrashLoop.deadlines(task);
  }

  private void put(StoredObject subject, LongStream at) {
    put(ObjectRef.of(subject), at.toArray());
  }

  private void put(ObjectRef subject, long[] at) {
    Optional.ofNullable(at.length == 0 ? instants.remove(subject) : instants.put(subject, at))
        .ifPresent(old -> remove(subject, old));
    for (long millis : at) {
      byTime.computeIfAbsent(millis, _ -> new HashSet<>()).add(subject);
    }
  }

  private void remove(ObjectRef subject, long[] old) {
    for (long millis : old) {
      Set<ObjectRef> subjects = byTime.getOrDefault(millis, new HashSet<>());
      subjects.remove(subject);
      if (subjects.isEmpty()) {
        byTime.remove(millis);
      }
    }
  }

  private void refreshServices(ClusterState state) {
    for (ServiceId id : changed) {
      LongStream at =
          state.services().get(id).stream()
              .flatMapToLong(s ->
                  LongStream.concat(
                      RollingUpdater.deadlines(state, s), ReleaseRules.deadlines(state, s)));
      put(new ObjectRef(ObjectKind.SERVICE, id.value()), at.toArray());
    }
    changed.clear();
  }

  /** Returns the first deadline after {@code afterMillis}, or {@link Long#MAX_VALUE}. */
  public long next(ClusterState state, long afterMillis) {
    refreshServices(state);
    return Optional.ofNullable(byTime.higherKey(afterMillis)).orElse(Long.MAX_VALUE);
  }

  /** Marks as dirty the objects with a deadline in {@code (afterMillis, untilMillis]}. */
  public void markDue(Draft draft, long afterMillis, long untilMillis) {
    refreshServices(draft.state());
    if (afterMillis < untilMillis) {
      byTime
          .subMap(afterMillis, false, untilMillis, true)
          .values()
          .forEach(subjects ->
              subjects.forEach(ref -> draft.state().find(ref).ifPresent(draft::markDirty)));
    }
  }
}

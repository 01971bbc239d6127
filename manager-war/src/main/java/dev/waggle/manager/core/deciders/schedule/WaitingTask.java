package dev.waggle.manager.core.deciders.schedule;

import dev.waggle.manager.core.deciders.allocate.Allocator;
import dev.waggle.model.id.ServiceId;
import dev.waggle.model.object.Task;
import dev.waggle.model.task.TaskState;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.Optional;

/**
 * A task that no agent was told of yet, with all that its turn depends on at hand: of 100,000 tasks
 * none is in a cache, so each is checked once for it.
 *
 * @param position among all that wait, in the order of their ids
 * @param origin the same for all tasks of one spec
 */
record WaitingTask(
    Task task, int position, long createdAtMillis, long slot, Turn turn, Origin origin) {

  /**
   * The order of groups, by their first tasks. Between equals the service decides and not the
   * task's random id, so that a forecast can tell where the tasks of a drained node go.
   */
  static final Comparator<WaitingTask> FIRST_OF_GROUP =
      Comparator.comparing((WaitingTask first) -> !first.isOwed())
          .thenComparingLong(WaitingTask::createdAtMillis)
          .thenComparingLong(WaitingTask::slot)
          .thenComparing(first -> first.origin.service.map(ServiceId::value).orElse(""));

  /** What is to be done with it. */
  enum Turn {
    /** Nobody wants it any more, and no agent can report its end. */
    END,
    /** It was made for one node. */
    CONFIRM,
    PLACE,
    NOTHING;

    private static Turn of(Task task) {
      if (task.desiredState() == TaskState.SHUTDOWN) {
        return END;
      } else if (task.desiredState().isAfter(TaskState.COMPLETE)
          || Allocator.holdsBack(task)
          || Scheduler.isHeld(task)) {
        return NOTHING;
      }
      return task.nodeId().isPresent() ? CONFIRM : PLACE;
    }
  }

  /**
   * Names a spec, without a look-up for each of its tasks.
   *
   * @param claim on what becomes free
   */
  record Origin(Optional<ServiceId> service, long specVersion, Claim claim) {
    private static Origin of(Task task) {
      return new Origin(task.serviceId(), task.bookkeeping().specVersion(), Claim.of(task));
    }
  }

  /** Who has a right to what becomes free, the strongest first. */
  enum Claim {
    /** An update has stopped another task for this one: what that leaves is its own. */
    OWED,
    /** Others of its spec that are new come with it, but for when nodes come back one by one. */
    WAITED,
    NEW;

    private static Claim of(Task task) {
      Task.Bookkeeping kept = task.bookkeeping();
      if (kept.awaits().isPresent() && kept.trial().isPresent()) {
        return OWED;
      }
      return task.status().err().isPresent() ? WAITED : NEW;
    }
  }

  /**
   * The tasks in the order in which they get their turn.
   *
   * @param byId in the order of their ids
   */
  static List<WaitingTask> longestFirst(List<Task> byId) {
    List<WaitingTask> waiting = new ArrayList<>(byId.size());
    for (Task task : byId) {
      Task.Bookkeeping kept = task.bookkeeping();
      waiting.add(
          new WaitingTask(
              task,
              waiting.size(),
              kept.createdAtMillis(),
              task.slot(),
              Turn.of(task),
              Origin.of(task)));
    }
    waiting.sort(WaitingTask::compare);
    return waiting;
  }

  private boolean isOwed() {
    return origin.claim == Claim.OWED;
  }

  private static int compare(WaitingTask one, WaitingTask other) {
    int order = Boolean.compare(other.isOwed(), one.isOwed());
    if (order == 0) {
      order = Long.compare(one.createdAtMillis, other.createdAtMillis);
    }
    if (order == 0) {
      order = Long.compare(one.slot, other.slot);
    }
    return order == 0 ? Integer.compare(one.position, other.position) : order;
  }
}

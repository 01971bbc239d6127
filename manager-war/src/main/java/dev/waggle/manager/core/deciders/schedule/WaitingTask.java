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
 * An unassigned task with its sort keys copied out. With 100,000 tasks each access to one is a CPU
 * cache miss, so each is read only once.
 *
 * @param position its index among the unassigned tasks, in id order
 * @param origin the key by which tasks are grouped
 */
record WaitingTask(
    Task task, int position, long createdAtMillis, long slot, Turn turn, Origin origin) {

  /**
   * The order of groups, by their first tasks. Ties are broken by service, not by the task's random
   * id, so that a forecast can tell where the tasks of a drained node go.
   */
  static final Comparator<WaitingTask> FIRST_OF_GROUP =
      Comparator.comparing((WaitingTask first) -> !first.replacesStoppedTask())
          .thenComparingLong(WaitingTask::createdAtMillis)
          .thenComparingLong(WaitingTask::slot)
          .thenComparing(first -> first.origin.service.map(ServiceId::value).orElse(""));

  enum Turn {
    /** Mark the task as shut down: it should stop, and no agent can report its end. */
    END,
    /** Check the task's preassigned node. */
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

  /** A group key: identifies a spec without looking it up, and the tasks' priority. */
  record Origin(Optional<ServiceId> service, long specVersion, Claim claim) {
    private static Origin of(Task task) {
      return new Origin(task.serviceId(), task.bookkeeping().specVersion(), Claim.of(task));
    }
  }

  /** A task's priority for freed resources, highest first. */
  enum Claim {
    /** An update stopped another task for this one, which gets the freed resources first. */
    REPLACEMENT,
    /** The task was refused before. Ranks like a new one, but {@link Arrivals} may delay it. */
    WAITED,
    NEW;

    private static Claim of(Task task) {
      Task.Bookkeeping kept = task.bookkeeping();
      if (kept.awaits().isPresent() && kept.trial().isPresent()) {
        return REPLACEMENT;
      }
      return task.status().err().isPresent() ? WAITED : NEW;
    }
  }

  /** Sorts the tasks, given in id order, into scheduling order. */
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

  private boolean replacesStoppedTask() {
    return origin.claim == Claim.REPLACEMENT;
  }

  private static int compare(WaitingTask one, WaitingTask other) {
    int order = Boolean.compare(other.replacesStoppedTask(), one.replacesStoppedTask());
    if (order == 0) {
      order = Long.compare(one.createdAtMillis, other.createdAtMillis);
    }
    if (order == 0) {
      order = Long.compare(one.slot, other.slot);
    }
    return order == 0 ? Integer.compare(one.position, other.position) : order;
  }
}

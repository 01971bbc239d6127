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
 * @param groupKey the key by which tasks are grouped
 */
record WaitingTask(
    Task task, int position, long createdAtMillis, long slot, Action action, Origin groupKey) {

  /**
   * The order of groups, by their first tasks. Ties are broken by service, not by the task's random
   * id, so that a forecast can tell where the tasks of a drained node go.
   */
  static final Comparator<WaitingTask> FIRST_OF_GROUP =
      Comparator.comparing((WaitingTask first) -> !first.replacesStoppedTask())
          .thenComparingLong(WaitingTask::createdAtMillis)
          .thenComparingLong(WaitingTask::slot)
          .thenComparing(first -> first.groupKey.service.map(ServiceId::value).orElse(""));

  enum Action {
    /** Mark the task as shut down: it should stop, and no agent can report its end. */
    SHUT_DOWN,
    /** Check the task's preassigned node. */
    CONFIRM,
    PLACE,
    NOTHING;

    private static Action of(Task task) {
      if (task.desiredState() == TaskState.SHUTDOWN) {
        return SHUT_DOWN;
      } else if (task.desiredState().isAfter(TaskState.COMPLETE)
          || Allocator.awaitsAllocation(task)
          || Scheduler.isHeld(task)) {
        return NOTHING;
      }
      return task.nodeId().isPresent() ? CONFIRM : PLACE;
    }
  }

  /** A group key: identifies a spec without looking it up, and the tasks' priority. */
  record Origin(Optional<ServiceId> service, long specVersion, Priority priority) {
    private static Origin of(Task task) {
      return new Origin(task.serviceId(), task.bookkeeping().specVersion(), Priority.of(task));
    }
  }

  /** A task's priority for freed resources, highest first. */
  enum Priority {
    /** An update stopped another task for this one, which gets the freed resources first. */
    REPLACEMENT,
    /**
     * The task was refused before. Ranks like a new one, but {@link ReturningNodes} may delay it.
     */
    REFUSED_BEFORE,
    NEW;

    private static Priority of(Task task) {
      Task.Bookkeeping bookkeeping = task.bookkeeping();
      if (bookkeeping.awaits().isPresent() && bookkeeping.monitorPeriod().isPresent()) {
        return REPLACEMENT;
      }
      return task.status().err().isPresent() ? REFUSED_BEFORE : NEW;
    }
  }

  /** Sorts the tasks, given in id order, into scheduling order. */
  static List<WaitingTask> inSchedulingOrder(List<Task> byId) {
    List<WaitingTask> waiting = new ArrayList<>(byId.size());
    for (Task task : byId) {
      Task.Bookkeeping bookkeeping = task.bookkeeping();
      waiting.add(
          new WaitingTask(
              task,
              waiting.size(),
              bookkeeping.createdAtMillis(),
              task.slot(),
              Action.of(task),
              Origin.of(task)));
    }
    waiting.sort(WaitingTask::compare);
    return waiting;
  }

  private boolean replacesStoppedTask() {
    return groupKey.priority == Priority.REPLACEMENT;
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

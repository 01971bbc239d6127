package dev.waggle.manager.core.state;

import dev.waggle.model.id.ServiceId;
import dev.waggle.model.object.StoredObject;
import dev.waggle.model.object.Task;
import dev.waggle.model.task.TaskState;
import java.util.Optional;

/**
 * The changes of a task after which no decider has to visit its service or its node. A visit costs
 * as much as the service has tasks, so with one for each report a start would cost their square.
 */
final class Progress {
  /** To visit a smaller service costs less than the entry that carries the report. */
  static final int LARGE_SERVICE = 200;

  private Progress() {}

  /**
   * Whether a wanted task of a large service has only come nearer to running. Only an update waits
   * for that, also one that is paused or over: an old task may still serve beside a new one.
   */
  static boolean concernsNobody(
      ClusterState state, Optional<StoredObject> before, Optional<StoredObject> after) {
    return before.orElse(null) instanceof Task was
        && after.orElse(null) instanceof Task is
        && isOnItsWay(was)
        && isOnItsWay(is)
        && is.serviceId()
            .flatMap(state.services()::get)
            .filter(service -> service.spec().isReplicated())
            .filter(service -> service.spec().replicas() >= LARGE_SERVICE)
            .filter(service -> service.bookkeeping().updateRun().isEmpty())
            .filter(service -> !service.policies().pinned())
            .filter(service -> !hasSeveralSpecs(state, service.id()))
            .isPresent();
  }

  private static boolean hasSeveralSpecs(ClusterState state, ServiceId service) {
    String prefix = service.value() + ".";
    return state
            .retainedSpecs()
            .from(prefix)
            .limit(2)
            .filter(row -> row.getKey().startsWith(prefix))
            .count()
        == 2;
  }

  private static boolean isOnItsWay(Task task) {
    return task.desiredState() == TaskState.RUNNING
        && !task.state().isBefore(TaskState.ASSIGNED)
        && !task.state().isAfter(TaskState.RUNNING)
        && task.bookkeeping().trial().isEmpty();
  }
}

package dev.waggle.manager.core.deciders.update;

import dev.waggle.manager.core.deciders.orchestrator.TaskStaleness;
import dev.waggle.manager.core.state.ClusterState;
import dev.waggle.manager.core.state.data.TaskData;
import dev.waggle.manager.core.state.slot.Unavailability;
import dev.waggle.model.meta.FrozenText;
import dev.waggle.model.object.Service;
import java.util.List;
import java.util.Optional;

/** Whether an update waits because of the label {@code max-unavailable}. */
public final class LimitWait {
  private LimitWait() {}

  /** Present if the update is under way, and has to stop a task that the limit keeps. */
  public static Optional<Unavailability> of(ClusterState state, Service service) {
    if (service.hold().isPresent() || service.bookkeeping().updateRun().isEmpty()) {
      return Optional.empty();
    }
    return Unavailability.of(state, service).filter(now -> now.room() == 0 && keepsOldTask(now));
  }

  private static boolean keepsOldTask(Unavailability now) {
    boolean startsFirst = UpdateRules.of(now.service()).isStartFirst();
    return now.state()
        .streamTasksOf(now.service().id())
        .filter(task -> !now.allows(List.of(task)))
        .filter(task -> TaskStaleness.isDirty(now.state(), now.service(), task))
        .anyMatch(task -> !startsFirst || new TaskData(now.state(), task).isSoleWriter());
  }

  /**
   * Returns the end of the update's status message; "" while the update only awaits its own task.
   */
  static String text(ClusterState state, Service service, boolean isIdle) {
    return of(state, service)
        .filter(now -> isIdle || now.isStalled())
        .map(now -> FrozenText.LIMIT_WAIT.text(now.text()))
        .orElse("");
  }

  /** Returns the part of the service's status that names the wait; "" if there is none. */
  public static String shown(Service service) {
    return service
        .updateStatus()
        .flatMap(status -> FrozenText.LIMIT_WAIT.find(status.message(), 0))
        .orElse("");
  }
}

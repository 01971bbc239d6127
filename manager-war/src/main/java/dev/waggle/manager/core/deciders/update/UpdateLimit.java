package dev.waggle.manager.core.deciders.update;

import dev.waggle.manager.core.deciders.orchestrator.TaskStaleness;
import dev.waggle.manager.core.state.ClusterState;
import dev.waggle.manager.core.state.data.TaskData;
import dev.waggle.manager.core.state.slot.Unavailability;
import dev.waggle.model.object.Service;
import dev.waggle.model.object.service.UpdatePhase;
import java.util.List;
import java.util.Optional;

/** Whether an update waits because of the label {@code max-unavailable}. */
public final class UpdateLimit {
  private UpdateLimit() {}

  /** Present if the update is under way, and has to stop a task that the limit keeps. */
  static Optional<Unavailability> reached(ClusterState state, Service service) {
    if (service.updatePhase() != UpdatePhase.RUNNING) {
      return Optional.empty();
    }
    return Unavailability.of(state, service).filter(now -> now.room() == 0 && keepsOldTask(now));
  }

  /** Present if the limit is reached, and stays so until a node is there. */
  public static Optional<Unavailability> stalled(ClusterState state, Service service) {
    return reached(state, service).filter(Unavailability::isStalled);
  }

  private static boolean keepsOldTask(Unavailability now) {
    boolean startsFirst = UpdateRules.of(now.service()).isStartFirst();
    return now.state()
        .streamTasksOf(now.service().id())
        .filter(task -> !now.allows(List.of(task)))
        .filter(task -> TaskStaleness.isDirty(now.state(), now.service(), task))
        .anyMatch(task -> !startsFirst || new TaskData(now.state(), task).isSoleWriter());
  }
}

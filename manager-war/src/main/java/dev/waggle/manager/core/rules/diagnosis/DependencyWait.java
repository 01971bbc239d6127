package dev.waggle.manager.core.rules.diagnosis;

import dev.waggle.manager.core.deciders.schedule.Scheduler;
import dev.waggle.manager.core.rules.text.TaskErrors;
import dev.waggle.manager.core.state.ClusterState;
import dev.waggle.manager.core.state.slot.DesiredState;
import dev.waggle.model.meta.FrozenText;
import dev.waggle.model.object.Service;
import dev.waggle.model.object.service.UpdateStatus;
import dev.waggle.model.policy.Label;
import java.util.Optional;

/**
 * The dependency that a service waits for. It is read from the status of the service or its tasks,
 * because a state rebuilt from the history has only statuses.
 *
 * @param text "waits for db: 0 of 1 tasks run"
 * @param remedy what a person must do, if the dependency will not get ready by itself
 */
record DependencyWait(String text, Optional<String> remedy) {
  static Optional<DependencyWait> of(ClusterState state, Service service) {
    return service
        .updateStatus()
        .map(UpdateStatus::message)
        .filter(FrozenText.WAITS::begins)
        .or(() ->
            state
                .streamTasksOf(service.id())
                .filter(task -> Scheduler.isHeld(task) && DesiredState.isWanted(task))
                .findFirst()
                .flatMap(task -> task.status().err())
                .filter(FrozenText.WAITS::begins))
        .map(text ->
            new DependencyWait(TaskErrors.withoutTemplates(text), remedy(state, service, text)));
  }

  private static Optional<String> remedy(ClusterState state, Service service, String text) {
    String name = FrozenText.WAITS.find(text, 1).orElseThrow().split(":", 2)[0];
    if (FrozenText.NO_SERVICE.find(text, 1).equals(Optional.of(name))) {
      return Optional.of(
          "Create " + name + ", or correct the label " + Label.DEPENDS_ON.key() + ".");
    }
    // A cron job's status does not reflect its dependencies, so check the dependency's own.
    return state
        .serviceNamed(name)
        .filter(other ->
            (service.cron().isPresent() ? other : service).isUpdatePaused()
                || wantsNoTask(state, other))
        .map(other ->
            "Get %s to %s: then %s goes on by itself."
                .formatted(name, other.spec().isJob() ? "complete" : "run", service.name()));
  }

  private static boolean wantsNoTask(ClusterState state, Service service) {
    return !service.spec().isJob()
        && state.tasksOf(service.id()).stream().noneMatch(DesiredState::isWanted);
  }

  boolean isBlocked() {
    return remedy.isPresent();
  }
}

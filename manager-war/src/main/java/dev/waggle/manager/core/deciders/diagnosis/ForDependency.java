package dev.waggle.manager.core.deciders.diagnosis;

import dev.waggle.manager.core.deciders.schedule.Scheduler;
import dev.waggle.manager.core.deciders.text.TaskErrors;
import dev.waggle.manager.core.state.ClusterState;
import dev.waggle.manager.core.state.slot.DesiredState;
import dev.waggle.model.meta.FrozenText;
import dev.waggle.model.object.Service;
import dev.waggle.model.object.service.UpdateStatus;
import dev.waggle.model.policy.Label;
import dev.waggle.model.task.ExitMessages;
import java.util.List;
import java.util.Optional;

/**
 * The dependency that a service waits for. It is read from the status of the service or its tasks,
 * because a state rebuilt from the history has only statuses.
 *
 * @param text "waits for db: 0 of 1 tasks run"
 * @param remedies empty if the dependency will get ready by itself
 */
record ForDependency(Diagnosis diagnosis, String text, List<String> remedies) implements Wait {
  static Optional<Wait> of(Diagnosis diagnosis) {
    ClusterState state = diagnosis.state();
    Service service = diagnosis.service();
    return service
        .updateStatus()
        .map(UpdateStatus::message)
        .filter(FrozenText.WAITS::begins)
        .or(
            () ->
                state
                    .streamTasksOf(service.id())
                    .filter(task -> Scheduler.isHeld(task) && DesiredState.isWanted(task))
                    .findFirst()
                    .flatMap(task -> task.status().err())
                    .filter(FrozenText.WAITS::begins))
        .map(
            text ->
                new ForDependency(
                    diagnosis,
                    TaskErrors.withoutTemplates(text),
                    remedy(state, service, text).stream().toList()));
  }

  @Override
  public Optional<String> sentence() {
    boolean ofTasks = diagnosis.replicas().attempts().stream().anyMatch(Attempt::isWaiting);
    return Optional.of((ofTasks ? "It " : "The update ") + ExitMessages.plain(text));
  }

  /** The deploy quotes the status that this was read from. */
  @Override
  public Optional<String> rolloutText() {
    return Optional.empty();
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
        .filter(
            other ->
                (service.cron().isPresent() ? other : service).isUpdatePaused()
                    || wantsNoTask(state, other))
        .map(
            other ->
                "Get %s to %s: then %s goes on by itself."
                    .formatted(name, other.spec().isJob() ? "complete" : "run", service.name()));
  }

  private static boolean wantsNoTask(ClusterState state, Service service) {
    return !service.spec().isJob()
        && state.tasksOf(service.id()).stream().noneMatch(DesiredState::isWanted);
  }
}

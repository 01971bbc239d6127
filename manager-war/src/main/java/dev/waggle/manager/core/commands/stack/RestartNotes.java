package dev.waggle.manager.core.commands.stack;

import dev.waggle.manager.core.deciders.orchestrator.TaskStaleness;
import dev.waggle.manager.core.deciders.stack.Stack;
import dev.waggle.manager.core.state.data.TaskData;
import dev.waggle.manager.core.state.slot.DesiredState;
import dev.waggle.model.meta.Words;
import dev.waggle.model.object.Service;
import dev.waggle.model.policy.Stopped;
import dev.waggle.model.spec.service.UpdateOrder;
import dev.waggle.model.stack.Note;
import dev.waggle.model.task.TaskState;
import java.util.ArrayList;
import java.util.List;

/** Names the running services that depend on one which a deploy or rollback restarts. */
record RestartNotes(Stack before, Stack after) {
  List<Note> notes() {
    List<Note> notes = new ArrayList<>();
    for (Service service : after.services().stream().filter(this::isInterrupted).toList()) {
      List<String> dependents = dependents(service);
      if (!dependents.isEmpty()) {
        notes.add(
            Note.info(
                "service %s restarts, and %s %s on it"
                    .formatted(
                        service.name(),
                        Words.names(dependents),
                        Words.form(dependents.size(), "depends", "depend"))));
      }
    }
    return notes;
  }

  /** With start-first a task serves all the time, but data may make the update stop-first. */
  private boolean isInterrupted(Service service) {
    return keepsRunning(service)
        && !TaskStaleness.isSameButForPlacement(
            before.service(service.name()).orElseThrow(), service)
        && (service.spec().updateOrDefault().orderOrDefault() != UpdateOrder.START_FIRST
            || before.state().tasksOf(service.id()).stream()
                .anyMatch(task ->
                    DesiredState.isWanted(task)
                        && task.state() == TaskState.RUNNING
                        && new TaskData(after.state(), task).isSoleWriter()));
  }

  private boolean keepsRunning(Service service) {
    return runs(service) && before.service(service.name()).filter(RestartNotes::runs).isPresent();
  }

  private static boolean runs(Service service) {
    return !Stopped.is(service.spec())
        && (service.spec().isGlobal()
            || (service.spec().isReplicated() && service.spec().replicas() > 0));
  }

  /** A job is not named, but what waits for a migration uses its database, too. */
  private List<String> dependents(Service service) {
    return after.services().stream()
        .filter(other ->
            keepsRunning(other)
                && after.withDependencies(other.name()).stream()
                    .skip(1)
                    .anyMatch(needed -> needed.id().equals(service.id())))
        .map(Service::name)
        .toList();
  }
}

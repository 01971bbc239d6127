package dev.waggle.manager.core.deciders.orchestrator;

import dev.waggle.manager.core.deciders.schedule.Scheduler;
import dev.waggle.manager.core.state.ClusterState;
import dev.waggle.manager.core.state.Draft;
import dev.waggle.manager.core.state.decision.DecisionContext;
import dev.waggle.manager.core.state.decision.TaskStamps;
import dev.waggle.manager.core.state.lookup.NetworkTargets;
import dev.waggle.manager.core.state.lookup.UsedPayloads;
import dev.waggle.manager.core.state.slot.Place;
import dev.waggle.model.object.Service;
import dev.waggle.model.object.Task;
import dev.waggle.model.object.service.UpdateRun;
import dev.waggle.model.task.TaskState;
import java.util.Comparator;
import java.util.List;
import java.util.Optional;

/**
 * Chooses the spec for tasks that no update creates: restarts, moves and new replicas. While an
 * update is stalled, the last good release keeps its slots and gets the new ones. Otherwise each
 * restart would hand another slot to a release that does not work.
 */
public record ServingRelease(ClusterState state, Service service) {
  /** Whether the update is stalled, and new replicas get an older release that still has tasks. */
  public boolean isOld() {
    return service.previousSpecServes()
        || (lastGood().isPresent() && TaskStaleness.hasDirtyTask(state, service));
  }

  /** Returns the service to create the task's successor from. An updated slot stays updated. */
  public Service after(Task old) {
    return lastGood().filter(any -> isOutdated(old)).orElseGet(this::newest);
  }

  /** Returns the service to create a task from in a slot or on a node that has none. */
  Service forEmpty(Place place, List<Task> earlier) {
    return lastGood()
        .filter(
            any ->
                TaskStaleness.hasDirtyTask(state, newest())
                    || (place.node().isPresent() && wasOutdated(earlier)))
        .filter(
            good ->
                place.node().stream()
                    .allMatch(
                        node ->
                            EligibleNodes.of(state, good).at(node)
                                == EligibleNodes.Eligibility.ELIGIBLE))
        .orElseGet(this::newest);
  }

  /**
   * Stops a failed update's retries beside a task that must be replaced, so that the slot stays
   * with the release that works. Returns the slot's tasks after that.
   */
  public List<Task> stopRetriesBeside(
      Draft draft, DecisionContext context, Task old, List<Task> slot) {
    if (lastGood().isEmpty() || !isOutdated(old)) {
      return slot;
    }
    Place place = Place.of(service, old);
    place.tasks(draft.state(), service.id()).stream()
        .filter(task -> !isOutdated(task) && task.state() != TaskState.RUNNING)
        .forEach(task -> draft.put(TaskStamps.desired(task, TaskState.SHUTDOWN, context)));
    return place.tasks(draft.state(), service.id());
  }

  private Service newest() {
    return TaskFactory.effective(service);
  }

  private boolean isOutdated(Task task) {
    return TaskStaleness.isDirty(state, newest(), task);
  }

  /** Whether an older release had the node until it lost its tasks, as in a drain. */
  private boolean wasOutdated(List<Task> earlier) {
    return earlier.stream()
        .max(
            Comparator.<Task>comparingLong(
                    task -> task.bookkeeping().desiredShutdownAtMillis().orElse(0))
                .thenComparing(this::isOutdated))
        .filter(this::isOutdated)
        .isPresent();
  }

  /** The last good release, if the update is stalled and nothing that it needs was removed. */
  private Optional<Service> lastGood() {
    return TaskFactory.lastGood(service)
        .filter(good -> isStalled() && !TaskStaleness.isSameRelease(good, newest()))
        .filter(good -> UsedPayloads.missing(state, good.spec()).isEmpty())
        .filter(good -> NetworkTargets.refusal(state, good.spec()).isEmpty());
  }

  /** Whether the update is held, is paused, or has touched no slot as it waits for its image. */
  private boolean isStalled() {
    if (service.hold().isPresent()) {
      return service.previousSpecServes();
    }
    return service.isUpdatePaused()
        || service
            .bookkeeping()
            .updateRun()
            .filter(run -> run.slots().isPresent() && !hasTask(run))
            .isPresent();
  }

  private boolean hasTask(UpdateRun run) {
    return state
        .streamTasksOf(service.id())
        .filter(task -> !Scheduler.lacksImage(task))
        .flatMap(task -> task.bookkeeping().trial().stream())
        .anyMatch(trial -> trial.run() == run.number());
  }
}

package dev.waggle.sim.check;

import dev.waggle.manager.core.deciders.restart.RestartRule;
import dev.waggle.manager.core.deciders.update.WaitMessage;
import dev.waggle.manager.core.state.ClusterState;
import dev.waggle.manager.core.state.slot.NodeConditions;
import dev.waggle.manager.core.state.slot.TaskSlot;
import dev.waggle.model.id.TaskId;
import dev.waggle.model.object.Service;
import dev.waggle.model.object.Task;
import dev.waggle.model.object.service.UpdateRun;
import dev.waggle.model.object.service.UpdateState;
import dev.waggle.model.object.service.UpdateStatus;
import dev.waggle.model.task.TaskState;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.TreeMap;
import java.util.TreeSet;

/** Checks an update's parallelism, and that only an update is rolled back automatically. */
final class UpdateChecks {
  private final Invariants invariants;
  private final Map<String, Long> foundUndecided = new TreeMap<>();
  private final Set<String> withoutNode = new TreeSet<>();

  UpdateChecks(Invariants invariants) {
    this.invariants = invariants;
  }

  /**
   * Asserts that an update keeps its parallelism. Slots that were already starting when it began,
   * and slots without a suitable node, may exceed it.
   */
  void checkPace(ClusterState before, Service service) {
    UpdateRun run = service.bookkeeping().updateRun().orElseThrow();
    List<Task> starting =
        invariants.newest().tasksOf(service.id()).stream()
            .filter(Invariants::wanted)
            .filter(task -> task.state().isBefore(TaskState.RUNNING))
            .filter(task ->
                task.bookkeeping().monitorPeriod().filter(t -> t.run() == run.number()).isPresent())
            .toList();
    starting.stream()
        .filter(task -> task.status().err().isPresent() && !replacesStoppedTask(task))
        .forEach(task -> withoutNode.add(placeIn(run, service, task)));
    List<Task> undecided =
        starting.stream()
            .filter(task -> !withoutNode.contains(placeIn(run, service, task)))
            .toList();
    long found =
        foundUndecided.computeIfAbsent(
            service.id() + "." + run.number(),
            _ -> undecided.stream().filter(task -> before.tasks().contains(task.id())).count());
    boolean goesBack =
        service
            .updateStatus()
            .filter(status -> status.state() == UpdateState.ROLLBACK_STARTED)
            .isPresent();
    long max =
        (goesBack ? service.spec().rollbackOrDefault() : service.spec().updateOrDefault())
            .parallelismOrZero();
    invariants.require(
        max == 0 || undecided.size() <= Math.max(max, found),
        undecided.size() + " slots at a time are updated, not " + max);
  }

  private static String placeIn(UpdateRun run, Service service, Task task) {
    return service.id() + "." + run.number() + "." + TaskSlot.of(service, task);
  }

  /** Returns whether this task replaces one that could have stayed on its node. */
  private boolean replacesStoppedTask(Task task) {
    ClusterState state = invariants.newest();
    Optional<TaskId> stopped = task.bookkeeping().awaits();
    return stopped.isPresent()
        && stopped
            .flatMap(state.tasks()::get)
            .filter(old ->
                RestartRule.wasEvicted(old)
                    || old.nodeId()
                        .filter(node -> NodeConditions.losesTasks(state, node))
                        .isPresent())
            .isEmpty();
  }

  /** Asserts that an automatic rollback starts only from the state UPDATING. */
  void checkRollback(Service before, Service after) {
    boolean goesBackByItself =
        !withoutWait(before).equals(withoutWait(after))
            && after.updateStatus().filter(UpdateChecks::isAutomaticRollback).isPresent();
    invariants.require(
        !goesBackByItself
            || before.updateStatus().filter(s -> s.state() == UpdateState.UPDATING).isPresent(),
        "rolled back from " + before.updateStatus());
  }

  private static Optional<UpdateStatus> withoutWait(Service service) {
    return service.updateStatus().map(status -> status.withMessage(WaitMessage.without(service)));
  }

  private static boolean isAutomaticRollback(UpdateStatus status) {
    return status.state() == UpdateState.ROLLBACK_STARTED
        && status.message().startsWith("update rolled back");
  }
}

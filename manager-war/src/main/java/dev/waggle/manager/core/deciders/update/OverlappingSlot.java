package dev.waggle.manager.core.deciders.update;

import dev.waggle.manager.core.state.Draft;
import dev.waggle.manager.core.state.decision.DecisionContext;
import dev.waggle.manager.core.state.slot.DirtySlots;
import dev.waggle.manager.core.state.slot.Unavailability;
import dev.waggle.model.object.Service;
import dev.waggle.model.object.Task;
import dev.waggle.model.policy.Labels;
import java.util.List;
import java.util.Optional;

/** A slot with an active task beside another, or beside a newer completed one. */
record OverlappingSlot(Service service, SlotUpdate slot) {
  /**
   * Finds them also on nodes that the update skips, but leaves out slots with a move in progress.
   */
  static List<OverlappingSlot> all(Draft draft, Service service) {
    return DirtySlots.withHistory(draft, service).entrySet().stream()
        .map(tasks ->
            new SlotUpdate(
                draft.state(), service, tasks.getKey(), tasks.getValue(), tasks.getValue()))
        .map(slot -> new OverlappingSlot(service, slot))
        .filter(OverlappingSlot::hasExtraTask)
        .toList();
  }

  private boolean hasExtraTask() {
    return slot.wanted().size() > (isDone() ? 0 : 1) && !slot.isMoving();
  }

  /**
   * Reduces the slot to its best clean task. Until that task runs or completes, one outdated task
   * may keep serving, unless the run must start the slot over.
   */
  void reduce(Draft draft, DecisionContext context) {
    Optional<Task> next =
        slot.wanted().stream().filter(t -> !slot.isDirty(t)).max(SlotUpdate.RUNNING_THEN_NEW);
    Optional<Task> before =
        isDone() || next.filter(this::hasTakenOver).isPresent() ? Optional.empty() : slot.serving();
    slot.wanted().stream()
        .filter(task -> !next.equals(Optional.of(task)) && !before.equals(Optional.of(task)))
        .forEach(task -> SlotUpdate.stop(draft, context, task));
    next.filter(task -> before.isPresent() && mustStartOver(task))
        .ifPresent(
            task -> SlotUpdate.stop(draft, context, MonitoredTasks.withoutMonitorPeriod(task)));
  }

  private boolean hasTakenOver(Task next) {
    return next.status().isServing()
        && slot.serving().stream().allMatch(old -> Unavailability.allowsStop(slot.state(), old));
  }

  /** Whether the newest task is clean and has completed as intended. */
  private boolean isDone() {
    return slot.newest()
        .filter(task -> MonitoredTasks.isDone(slot.state(), task) && !slot.isDirty(task))
        .isPresent();
  }

  /**
   * Whether a clean task that is not yet running must be stopped, so that the run updates the slot
   * afresh. With stop-first, it may be waiting for a resource of the old task, such as a port. And
   * if it is a restart from an earlier run, no run would monitor it.
   */
  private boolean mustStartOver(Task clean) {
    return service
        .bookkeeping()
        .updateRun()
        .filter(run ->
            slot.overlapping(UpdateRules.of(service)).isEmpty()
                || (run.slots().isEmpty() && !MonitoredTasks.isUndecided(clean) && !isOnlyScaled()))
        .isPresent();
  }

  /** Whether only the replica count changed. An earlier failure must not pause or undo scaling. */
  private boolean isOnlyScaled() {
    return service
        .previousSpec()
        .filter(before -> before.taskTemplate().equals(service.spec().taskTemplate()))
        .filter(before -> !before.mode().equals(service.spec().mode()))
        .filter(before -> Labels.policies(before).run().equals(service.policies().run()))
        .isPresent();
  }
}

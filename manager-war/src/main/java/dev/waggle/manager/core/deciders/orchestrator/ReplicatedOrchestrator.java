package dev.waggle.manager.core.deciders.orchestrator;

import dev.waggle.manager.core.deciders.restart.RestartRule;
import dev.waggle.manager.core.state.ClusterState;
import dev.waggle.manager.core.state.Draft;
import dev.waggle.manager.core.state.ServiceTasks;
import dev.waggle.manager.core.state.data.TaskData;
import dev.waggle.manager.core.state.data.VolumePins;
import dev.waggle.manager.core.state.decision.Decider;
import dev.waggle.manager.core.state.decision.DecisionContext;
import dev.waggle.manager.core.state.decision.TaskTransitions;
import dev.waggle.manager.core.state.slot.DirtySlots;
import dev.waggle.manager.core.state.slot.TaskSlot;
import dev.waggle.model.id.ServiceId;
import dev.waggle.model.object.Service;
import dev.waggle.model.object.Task;
import dev.waggle.model.policy.DatabaseServer;
import dev.waggle.model.policy.Stopped;
import dev.waggle.model.task.TaskState;
import java.util.Collection;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.SortedMap;

/**
 * Reconciles replicated services. First it replaces tasks that ended or must leave their node. Then
 * it fills missing slots, removes surplus ones, and removes the tasks of deleted services of any
 * mode. Checks only what changed since the last round.
 */
public final class ReplicatedOrchestrator implements Decider {
  /** New tasks per round while status reports are backlogged, so that the backlog shrinks. */
  static final int MAX_WHEN_BUSY = 50;

  private final RestartRule rule = new RestartRule();
  private final Replacement replacement = new Replacement(rule, new TaskFactory());
  private final SlotRestarter restarter =
      new SlotRestarter(replacement, service -> service.spec().isReplicated());

  @Override
  public void decide(Draft draft, DecisionContext context) {
    restarter.replaceIn(draft, context);
    for (ServiceId id : draft.dirtyServices()) {
      Optional<Service> service = draft.state().services().get(id);
      if (service.isEmpty()) {
        remove(draft, context, DirtySlots.tasks(draft, id));
      } else if (service.get().spec().isReplicated() && !hasAllReplicas(draft, service.get())) {
        reconcile(draft, context, service.get());
      }
    }
  }

  /** Whether no slot needs filling or removing, checked without reading the task history. */
  private static boolean hasAllReplicas(Draft draft, Service service) {
    ServiceTasks slots = draft.state().slotsOf(service.id());
    return !draft.allSlotsDirty(service.id())
        && slots.occupiedSlots() == service.spec().replicas()
        && draft.dirtyTasks(service.id()).stream().allMatch(task -> slots.isOccupied(task.slot()));
  }

  /** Gives one replicated service the slots that its spec asks for. */
  public void reconcile(Draft draft, DecisionContext context, Service service) {
    if (Stopped.is(service.spec())) {
      TaskTransitions.shutDownAll(draft, service.id(), context);
      return;
    }
    ServiceSlots slots = ServiceSlots.of(draft.state(), service, rule, context.clusterMillis());
    long missing = service.spec().replicas() - slots.count();
    // All new slots get the same release, and choosing it reads all tasks.
    Service release =
        missing > 0 ? new ServingRelease(draft.state(), service).forNewReplica() : service;
    long due = allowedReplicas(draft.state(), service, release) - slots.count();
    Set<Long> refilled =
        due > 0 ? slots.freeNumbers(Math.min(due, Replacement.MAX_PER_ROUND)) : Set.of();
    refilled.stream()
        .limit(draft.isBacklogged() ? MAX_WHEN_BUSY : refilled.size())
        .forEach(slot ->
            draft.put(
                replacement.newTask(
                    draft, context, release, TaskSlot.inSlot(slot), slots.tasksIn(slot))));
    // A slot that starts anew owns no data, but its history would say so: see DataOwners.
    refilled.stream()
        .flatMap(slot -> slots.tasksIn(slot).stream())
        .filter(old -> old.state().isTerminal() && new TaskData(draft.state(), old).hasPinnedData())
        .forEach(old -> remove(draft, context, List.of(old)));
    // The history of a slot that was scaled away stays, as in Docker, until the next change.
    if (draft.hasChanged(service)) {
      slots
          .dead()
          .filter(slot -> !refilled.contains(slot))
          .forEach(slot -> remove(draft, context, slots.tasksIn(slot)));
    }
    if (missing < 0) {
      surplus(draft.state(), slots, service)
          .forEach(slot -> remove(draft, context, slots.currentTasks(slot)));
    }
  }

  /**
   * A stalled update fills slots with the old release. If that was one server on pinned data, the
   * new spec's further replicas wait: they would be further servers on the same files. So would
   * those that 0.6 has stored for a database.
   */
  private static long allowedReplicas(ClusterState state, Service service, Service release) {
    long wanted = service.spec().replicas();
    boolean isDatabase =
        release.policies().pinned()
            && DatabaseServer.secondServer(release.spec().withReplicas(wanted), false).isPresent();
    return isDatabase
            || (release.spec().replicas() < wanted && VolumePins.of(state).isSingleWriter(release))
        ? Math.min(wanted, 1)
        : wanted;
  }

  private static List<Long> surplus(ClusterState state, ServiceSlots slots, Service service) {
    SortedMap<Long, List<Task>> present = slots.present();
    // Scaling up fills the lowest slots. So if slots have their own data, remove the highest.
    boolean ownData =
        service.policies().pinned()
            || ((service.policies().volumes().isPresent()
                    || service.dataPolicy().keepsDataByDefault())
                && state.tasksOf(service.id()).stream()
                    .anyMatch(task -> !new TaskData(state, task).keptVolumes().isEmpty()));
    List<Long> order =
        ownData
            ? List.copyOf(present.keySet())
            : service.isUpdatePaused() || new ServingRelease(state, service).isOld()
                ? ScaleDownOrder.runningFirst(present)
                : ScaleDownOrder.of(present);
    return order.subList(Math.toIntExact(service.spec().replicas()), order.size());
  }

  private static void remove(Draft draft, DecisionContext context, Collection<Task> tasks) {
    tasks.forEach(task -> draft.put(TaskTransitions.desired(task, TaskState.REMOVE, context)));
  }
}

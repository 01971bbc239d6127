package dev.waggle.manager.core.deciders.orchestrator;

import dev.waggle.manager.core.deciders.restart.AffectedServices;
import dev.waggle.manager.core.state.ClusterState;
import dev.waggle.manager.core.state.Draft;
import dev.waggle.manager.core.state.decision.DecisionContext;
import dev.waggle.manager.core.state.slot.DesiredState;
import dev.waggle.manager.core.state.slot.DirtySlots;
import dev.waggle.manager.core.state.slot.NodeConditions;
import dev.waggle.manager.core.state.slot.Unavailability;
import dev.waggle.model.id.NodeId;
import dev.waggle.model.id.ServiceId;
import dev.waggle.model.object.Service;
import dev.waggle.model.object.Task;
import dev.waggle.model.policy.Labels;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.function.Predicate;
import java.util.stream.Stream;

/**
 * Replaces the tasks in numbered slots that should run but cannot, because they ended or must leave
 * their node. Checks only slots and nodes that changed.
 */
final class SlotRestarter {
  private final Replacement replacement;
  private final Predicate<Service> isManaged;

  /**
   * @param isManaged selects the services that the orchestrator is responsible for
   */
  SlotRestarter(Replacement replacement, Predicate<Service> isManaged) {
    this.replacement = replacement;
    this.isManaged = isManaged;
  }

  void replaceIn(Draft draft, DecisionContext context) {
    SortedMap<ServiceId, List<Task>> toReplace = new TreeMap<>();
    candidates(draft)
        .filter(task -> replacement.needsReplacing(draft.state(), task, context.clusterMillis()))
        .distinct()
        .forEach(task ->
            task.serviceId()
                .ifPresent(id -> toReplace.computeIfAbsent(id, _ -> new ArrayList<>()).add(task)));
    toReplace.forEach((id, tasks) ->
        managedService(draft.state(), id)
            .ifPresent(service -> replace(draft, context, service, tasks)));
  }

  private Stream<Task> candidates(Draft draft) {
    ClusterState state = draft.state();
    Set<ServiceId> dirty = draft.dirtyServices();
    Set<ServiceId> affected = draft.changedNodes().isEmpty() ? dirty : AffectedServices.of(draft);
    Stream<Task> ofServices =
        affected.stream()
            .flatMap(id -> managedService(state, id).stream())
            .flatMap(service -> tasksToCheck(draft, service, dirty.contains(service.id())));
    Stream<Task> onNodes = draft.dirtyNodes().stream().flatMap(id -> tasksLeaving(state, id));
    return Stream.concat(ofServices, onNodes);
  }

  /** With a limit, a drain may have waited for a change in another slot, or of that slot's node. */
  private static Stream<Task> tasksToCheck(Draft draft, Service service, boolean isDirty) {
    if (Labels.maxUnavailable(service.spec()).isPresent()) {
      return draft.state().streamTasksOf(service.id());
    }
    return isDirty ? DirtySlots.tasks(draft, service.id()).stream() : Stream.empty();
  }

  private static Stream<Task> tasksLeaving(ClusterState state, NodeId node) {
    return NodeConditions.losesTasks(state, node) || NodeConditions.isShuttingDown(state, node)
        ? state.tasksOn(node).stream()
        : Stream.of();
  }

  private Optional<Service> managedService(ClusterState state, ServiceId id) {
    return state.services().get(id).filter(isManaged);
  }

  private void replace(
      Draft draft, DecisionContext context, Service service, List<Task> toReplace) {
    ClusterState before = draft.state();
    for (Task task :
        toReplace.stream().filter(t -> DesiredState.isOfThisRun(service, t)).toList()) {
      List<Task> slot = before.tasksIn(service.id(), task.slot());
      if (Unavailability.allowsStop(draft.state(), task)) {
        replacement.replace(draft, context, service, task, slot, slot);
      }
    }
  }
}

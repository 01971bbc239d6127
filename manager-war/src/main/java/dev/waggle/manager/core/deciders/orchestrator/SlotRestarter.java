package dev.waggle.manager.core.deciders.orchestrator;

import dev.waggle.manager.core.deciders.restart.AffectedServices;
import dev.waggle.manager.core.state.ClusterState;
import dev.waggle.manager.core.state.Draft;
import dev.waggle.manager.core.state.decision.DecisionContext;
import dev.waggle.manager.core.state.slot.DesiredState;
import dev.waggle.manager.core.state.slot.DirtyPlaces;
import dev.waggle.manager.core.state.slot.NodeStanding;
import dev.waggle.manager.core.state.slot.Unavailability;
import dev.waggle.model.id.NodeId;
import dev.waggle.model.id.ServiceId;
import dev.waggle.model.object.Service;
import dev.waggle.model.object.Task;
import dev.waggle.model.policy.Labels;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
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
        .forEach(
            task ->
                task.serviceId()
                    .ifPresent(
                        id -> toReplace.computeIfAbsent(id, s -> new ArrayList<>()).add(task)));
    toReplace.forEach(
        (id, tasks) ->
            managedService(draft.state(), id)
                .ifPresent(service -> replace(draft, context, service, tasks)));
  }

  private Stream<Task> candidates(Draft draft) {
    ClusterState state = draft.state();
    Stream<Task> ofServices =
        draft.dirtyServices().stream()
            .filter(id -> managedService(state, id).isPresent())
            .flatMap(id -> DirtyPlaces.tasks(draft, id).stream());
    // A change in one slot, or of its node, may be what the drain of another has waited for.
    Stream<Task> limited =
        AffectedServices.of(draft).stream()
            .flatMap(id -> managedService(state, id).stream())
            .filter(service -> Labels.maxUnavailable(service.spec()).isPresent())
            .flatMap(service -> state.streamTasksOf(service.id()));
    Stream<Task> onNodes = draft.dirtyNodes().stream().flatMap(id -> tasksLeaving(state, id));
    return Stream.concat(Stream.concat(limited, ofServices), onNodes);
  }

  private static Stream<Task> tasksLeaving(ClusterState state, NodeId node) {
    return NodeStanding.losesTasks(state, node) || NodeStanding.isShuttingDown(state, node)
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

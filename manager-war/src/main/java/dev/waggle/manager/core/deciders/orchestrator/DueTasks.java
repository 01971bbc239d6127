package dev.waggle.manager.core.deciders.orchestrator;

import dev.waggle.manager.core.state.ClusterState;
import dev.waggle.manager.core.state.Draft;
import dev.waggle.manager.core.state.decision.DecisionContext;
import dev.waggle.manager.core.state.slot.DesiredState;
import dev.waggle.manager.core.state.slot.DirtyPlaces;
import dev.waggle.manager.core.state.slot.NodeStanding;
import dev.waggle.model.id.NodeId;
import dev.waggle.model.id.ServiceId;
import dev.waggle.model.object.Service;
import dev.waggle.model.object.Task;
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
final class DueTasks {
  private final Replacement replacement;
  private final Predicate<Service> concerned;

  /**
   * @param concerned selects the services that the orchestrator is responsible for
   */
  DueTasks(Replacement replacement, Predicate<Service> concerned) {
    this.replacement = replacement;
    this.concerned = concerned;
  }

  void replaceIn(Draft draft, DecisionContext context) {
    SortedMap<ServiceId, List<Task>> due = new TreeMap<>();
    candidates(draft)
        .filter(task -> replacement.isDue(draft.state(), task, context.clusterMillis()))
        .distinct()
        .forEach(
            task ->
                task.serviceId()
                    .ifPresent(id -> due.computeIfAbsent(id, s -> new ArrayList<>()).add(task)));
    due.forEach(
        (id, tasks) ->
            concerned(draft.state(), id)
                .ifPresent(service -> replace(draft, context, service, tasks)));
  }

  private Stream<Task> candidates(Draft draft) {
    ClusterState state = draft.state();
    Stream<Task> ofServices =
        draft.dirtyServices().stream()
            .filter(id -> concerned(state, id).isPresent())
            .flatMap(id -> DirtyPlaces.tasks(draft, id).stream());
    Stream<Task> onNodes = draft.dirtyNodes().stream().flatMap(id -> tasksLostBy(state, id));
    return Stream.concat(ofServices, onNodes);
  }

  private static Stream<Task> tasksLostBy(ClusterState state, NodeId node) {
    return NodeStanding.losesTasks(state, node) || NodeStanding.shutsDown(state, node)
        ? state.tasksOn(node).stream()
        : Stream.of();
  }

  private Optional<Service> concerned(ClusterState state, ServiceId id) {
    return state.services().get(id).filter(concerned);
  }

  private void replace(Draft draft, DecisionContext context, Service service, List<Task> due) {
    ClusterState before = draft.state();
    for (Task task : due.stream().filter(t -> DesiredState.isOfThisRun(service, t)).toList()) {
      List<Task> slot = before.tasksIn(service.id(), task.slot());
      replacement.replace(draft, context, service, task, slot, slot);
    }
  }
}

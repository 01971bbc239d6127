package dev.waggle.manager.core.deciders.orchestrator;

import dev.waggle.manager.core.deciders.restart.RestartRule;
import dev.waggle.manager.core.deciders.schedule.FreeResources;
import dev.waggle.manager.core.deciders.schedule.RunFilter;
import dev.waggle.manager.core.state.ClusterState;
import dev.waggle.manager.core.state.Draft;
import dev.waggle.manager.core.state.decision.Decider;
import dev.waggle.manager.core.state.decision.DecisionContext;
import dev.waggle.manager.core.state.decision.Stamps;
import dev.waggle.manager.core.state.slot.DirtyPlaces;
import dev.waggle.manager.core.state.slot.Place;
import dev.waggle.model.constraint.ConstraintMatcher;
import dev.waggle.model.constraint.ConstraintParser;
import dev.waggle.model.id.NodeId;
import dev.waggle.model.id.ServiceId;
import dev.waggle.model.object.Node;
import dev.waggle.model.object.RetainedSpec;
import dev.waggle.model.object.Service;
import dev.waggle.model.object.Task;
import dev.waggle.model.object.service.UpdateState;
import dev.waggle.model.object.service.UpdateStatus;
import dev.waggle.model.spec.Availability;
import dev.waggle.model.spec.GenericResource;
import dev.waggle.model.spec.Resources;
import dev.waggle.model.spec.service.ServiceSpec;
import dev.waggle.model.spec.service.TaskSpec;
import dev.waggle.model.task.TaskState;
import java.util.Comparator;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.function.Predicate;
import java.util.stream.Stream;

/**
 * Evicts tasks whose node no longer meets their placement constraints or has become too small for
 * them; the orchestrator then replaces them. When a node has become too small the oldest tasks
 * stay. A node that has not reported its resources evicts nobody for them.
 */
public final class ConstraintEnforcer implements Decider {
  private static final String WHY = "assigned node no longer meets constraints";
  private static final Comparator<Task> OLDEST_FIRST =
      Comparator.<Task>comparingLong(task -> task.bookkeeping().createdAtMillis())
          .thenComparing(Task::id);

  @Override
  public void decide(Draft draft, DecisionContext context) {
    Map<ServiceId, Boolean> known = new HashMap<>();
    Predicate<ServiceId> asks =
        service -> known.computeIfAbsent(service, id -> asksOfNodes(draft.state(), id));
    List<NodeId> nodes =
        draft.changedNodes().stream()
            .filter(
                id ->
                    draft.state().tasksOn(id).stream()
                        .anyMatch(
                            task ->
                                !assigned(task).isEmpty()
                                    || task.serviceId().filter(asks).isPresent()))
            .toList();
    for (NodeId id : nodes) {
      draft.state().nodes().get(id).ifPresent(node -> enforceRunOptions(draft, context, node));
    }
    // The scheduler never binds more than fits, so only a change of the node can make it too small.
    for (NodeId id : nodes) {
      activeNode(draft.state(), id).ifPresent(node -> enforce(draft, context, node));
    }
    draft.dirtyServices().stream()
        .filter(asks)
        .forEach(id -> enforceConstraints(draft, context, DirtyPlaces.tasks(draft, id)));
  }

  /** Whether any of its specs could evict a task. After an election all tasks are checked. */
  private static boolean asksOfNodes(ClusterState state, ServiceId id) {
    return state
            .services()
            .get(id)
            .filter(service -> asksOfNodes(service.spec().taskTemplateOrEmpty()))
            .isPresent()
        || state
            .specsOf(id)
            .anyMatch(
                spec ->
                    asksOfNodes(spec.taskTemplate()) || spec.policiesOrNone().run().isPresent());
  }

  private static boolean asksOfNodes(TaskSpec spec) {
    return !spec.placementOrDefault().constraintsOrEmpty().isEmpty()
        || !spec.reservations().equals(Resources.NONE);
  }

  /** Consent is about what the container has: neither a pause nor an update lets the task stay. */
  private static void enforceRunOptions(Draft draft, DecisionContext context, Node node) {
    ClusterState state = draft.state();
    for (Task task : state.tasksOn(node.id())) {
      if (isEnforced(task)) {
        state
            .specOf(task)
            .flatMap(spec -> RunFilter.refusal(node, spec.policiesOrNone()))
            // On its own node a rejected task would count as a failed attempt.
            .map(
                why ->
                    isOnNodes(state, task)
                        ? Stamps.desired(task, TaskState.SHUTDOWN, context)
                        : evicted(task, why, context))
            .ifPresent(draft::put);
      }
    }
  }

  private static boolean isOnNodes(ClusterState state, Task task) {
    return task.serviceId().flatMap(state.services()::get).filter(Place::isOnNodes).isPresent();
  }

  private static Optional<Node> activeNode(ClusterState state, NodeId id) {
    return state
        .nodes()
        .get(id)
        .filter(node -> node.spec().availabilityOrDefault() == Availability.ACTIVE);
  }

  private static void enforce(Draft draft, DecisionContext context, Node node) {
    ClusterState state = draft.state();
    FreeResources free = FreeResources.of(node.description().resources());
    for (Task task : state.tasksOn(node.id()).stream().sorted(OLDEST_FIRST).toList()) {
      if (!isEnforced(task)) {
        continue;
      }
      if (meetsConstraints(state, node, task) && fits(state, node, task, free)) {
        free.take(reservations(state, task), assigned(task));
      } else {
        draft.put(evicted(task, WHY, context));
      }
    }
  }

  /** A changed service changes nothing about what its nodes have left. */
  private static void enforceConstraints(
      Draft draft, DecisionContext context, List<Task> ofService) {
    ClusterState state = draft.state();
    for (Task task : ofService) {
      Optional<Node> node = task.nodeId().flatMap(id -> activeNode(state, id));
      if (isEnforced(task) && node.isPresent() && !meetsConstraints(state, node.get(), task)) {
        draft.put(evicted(task, WHY, context));
      }
    }
  }

  private static boolean isEnforced(Task task) {
    return !task.state().isBefore(TaskState.ASSIGNED)
        && task.state().isBefore(TaskState.COMPLETE)
        && !task.desiredState().isBefore(TaskState.ASSIGNED)
        && !task.desiredState().isAfter(TaskState.COMPLETE);
  }

  /** What does not belong on a node any more in a global service, its orchestrator stops itself. */
  private static boolean meetsConstraints(ClusterState state, Node node, Task task) {
    return isOnNodes(state, task) || meetsConstraintsInForce(state, node, task);
  }

  private static boolean meetsConstraintsInForce(ClusterState state, Node node, Task task) {
    return specsInForce(state, task).anyMatch(spec -> meets(node, spec));
  }

  private static boolean meets(Node node, TaskSpec spec) {
    return ConstraintParser.parseAll(spec.placementOrDefault().constraintsOrEmpty())
        .map(constraints -> ConstraintMatcher.matches(node, constraints))
        .orElse(true);
  }

  /**
   * The service's current spec; the task's own of what an update has left in its place because what
   * should follow it failed. An update replaces tasks in its own order, so meanwhile the task's own
   * will do, too. And the previous one: the task may have stayed when its constraint was dropped.
   */
  private static Stream<TaskSpec> specsInForce(ClusterState state, Task task) {
    Service service = task.serviceId().flatMap(state.services()::get).orElse(null);
    if (service == null) {
      return Stream.of(ownSpec(state, task));
    }
    TaskSpec current = service.spec().taskTemplateOrEmpty();
    if (!isUpdating(service) || isOfCurrentSpec(service, task)) {
      return Stream.of(
          TaskDirt.isSameButForPlacement(state, service, task) ? current : ownSpec(state, task));
    }
    return Stream.concat(
        Stream.of(ownSpec(state, task), current),
        service.previousSpec().map(ServiceSpec::taskTemplateOrEmpty).stream());
  }

  private static boolean isOfCurrentSpec(Service service, Task task) {
    return task.bookkeeping().specVersion() == service.bookkeeping().specVersion();
  }

  /** Also when the updater has yet to begin, and when it was paused on its way. */
  private static boolean isUpdating(Service service) {
    return service.bookkeeping().updateRun().isPresent()
        || service
            .updateStatus()
            .map(UpdateStatus::state)
            .filter(state -> state == UpdateState.PAUSED || state == UpdateState.ROLLBACK_PAUSED)
            .isPresent();
  }

  private static TaskSpec ownSpec(ClusterState state, Task task) {
    return state.specOf(task).map(RetainedSpec::taskTemplate).orElse(TaskSpec.EMPTY);
  }

  private static boolean fits(ClusterState state, Node node, Task task, FreeResources free) {
    Resources total = node.description().resources();
    boolean reported = total.nanoCpus().isPresent() || total.memoryBytes().isPresent();
    return !reported || (free.hasBasics(reservations(state, task)) && free.has(assigned(task)));
  }

  private static Resources reservations(ClusterState state, Task task) {
    return ownSpec(state, task).reservations();
  }

  private static List<GenericResource> assigned(Task task) {
    return task.genericResources().orElse(List.of());
  }

  private static Task evicted(Task task, String why, DecisionContext context) {
    return Stamps.observed(
        task,
        task.status()
            .withState(TaskState.REJECTED)
            .withMessage(RestartRule.EVICTED)
            .withErr(why)
            .withTimestamp(context.wallClock()),
        context);
  }
}

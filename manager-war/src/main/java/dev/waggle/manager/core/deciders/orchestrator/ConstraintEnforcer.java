package dev.waggle.manager.core.deciders.orchestrator;

import dev.waggle.manager.core.deciders.schedule.FreeResources;
import dev.waggle.manager.core.deciders.schedule.RunFilter;
import dev.waggle.manager.core.state.ClusterState;
import dev.waggle.manager.core.state.Draft;
import dev.waggle.manager.core.state.decision.Decider;
import dev.waggle.manager.core.state.decision.DecisionContext;
import dev.waggle.manager.core.state.decision.TaskTransitions;
import dev.waggle.manager.core.state.slot.DesiredState;
import dev.waggle.manager.core.state.slot.DirtySlots;
import dev.waggle.manager.core.state.slot.TaskSlot;
import dev.waggle.model.constraint.ConstraintMatcher;
import dev.waggle.model.constraint.ConstraintParser;
import dev.waggle.model.id.NodeId;
import dev.waggle.model.id.ServiceId;
import dev.waggle.model.meta.FrozenText;
import dev.waggle.model.object.Node;
import dev.waggle.model.object.Service;
import dev.waggle.model.object.Task;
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
 * stay. Resources are not checked on a node that has not reported them.
 */
public final class ConstraintEnforcer implements Decider {
  private static final String EVICTION_ERROR = "assigned node no longer meets constraints";
  private static final Comparator<Task> OLDEST_FIRST =
      Comparator.<Task>comparingLong(task -> task.bookkeeping().createdAtMillis())
          .thenComparing(Task::id);

  @Override
  public void decide(Draft draft, DecisionContext context) {
    Map<ServiceId, Boolean> cache = new HashMap<>();
    Predicate<ServiceId> hasRequirements =
        service -> cache.computeIfAbsent(service, id -> hasNodeRequirements(draft.state(), id));
    List<NodeId> nodes =
        draft.changedNodes().stream()
            .filter(id ->
                draft.state().tasksOn(id).stream()
                    .anyMatch(task ->
                        !assignedResources(task).isEmpty()
                            || task.serviceId().filter(hasRequirements).isPresent()))
            .toList();
    for (NodeId id : nodes) {
      draft.state().nodes().get(id).ifPresent(node -> enforceRunOptions(draft, context, node));
    }
    // The scheduler never overcommits, so only a change of the node can make it too small.
    for (NodeId id : nodes) {
      activeNode(draft.state(), id).ifPresent(node -> enforce(draft, context, node));
    }
    draft.dirtyServices().stream()
        .filter(hasRequirements)
        .forEach(id -> enforceConstraints(draft, context, DirtySlots.tasks(draft, id)));
  }

  /** Whether a spec of the service has constraints, reservations or run options to enforce. */
  private static boolean hasNodeRequirements(ClusterState state, ServiceId id) {
    return state
            .services()
            .get(id)
            .filter(service -> hasNodeRequirements(service.spec().taskTemplateOrEmpty()))
            .isPresent()
        || state
            .specsOf(id)
            .anyMatch(spec ->
                hasNodeRequirements(spec.taskTemplate())
                    || spec.policiesOrNone().run().isPresent());
  }

  private static boolean hasNodeRequirements(TaskSpec spec) {
    return !spec.placementOrDefault().constraintsOrEmpty().isEmpty()
        || !spec.reservations().equals(Resources.NONE);
  }

  /** Stops tasks with run options that the node forbids, even during a pause or an update. */
  private static void enforceRunOptions(Draft draft, DecisionContext context, Node node) {
    ClusterState state = draft.state();
    for (Task task : state.tasksOn(node.id())) {
      if (isEnforced(task)) {
        state
            .specOf(task)
            .flatMap(spec -> RunFilter.refusal(node, spec.policiesOrNone()))
            // Shut a global task down instead: a rejection would count as a failed restart.
            .map(why ->
                isGlobal(state, task)
                    ? TaskTransitions.desired(task, TaskState.SHUTDOWN, context)
                    : evicted(task, why, context))
            .ifPresent(draft::put);
      }
    }
  }

  private static boolean isGlobal(ClusterState state, Task task) {
    return task.serviceId().flatMap(state.services()::get).filter(TaskSlot::isGlobal).isPresent();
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
        free.reserve(reservations(state, task), assignedResources(task));
      } else {
        draft.put(evicted(task, EVICTION_ERROR, context));
      }
    }
  }

  /** Checks only constraints, because changing a service does not change a node's resources. */
  private static void enforceConstraints(Draft draft, DecisionContext context, List<Task> tasks) {
    ClusterState state = draft.state();
    for (Task task : tasks) {
      Optional<Node> node = task.nodeId().flatMap(id -> activeNode(state, id));
      if (isEnforced(task) && node.isPresent() && !meetsConstraints(state, node.get(), task)) {
        draft.put(evicted(task, EVICTION_ERROR, context));
      }
    }
  }

  private static boolean isEnforced(Task task) {
    return !task.state().isBefore(TaskState.ASSIGNED)
        && task.state().isBefore(TaskState.COMPLETE)
        && !task.desiredState().isBefore(TaskState.ASSIGNED)
        && !task.desiredState().isAfter(TaskState.COMPLETE);
  }

  /** Always true for global services: their orchestrator stops misplaced tasks itself. */
  private static boolean meetsConstraints(ClusterState state, Node node, Task task) {
    return isGlobal(state, task) || meetsConstraintsInForce(state, node, task);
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
   * Returns the specs of which the task's node must satisfy at least one. Normally that is the
   * current spec, or the task's own if a failed update left it in place. An update replaces tasks
   * in its own order, so during one both count. So does the previous spec, which may have dropped a
   * constraint without replacing the task.
   */
  private static Stream<TaskSpec> specsInForce(ClusterState state, Task task) {
    Service service = task.serviceId().flatMap(state.services()::get).orElse(null);
    if (service == null || !DesiredState.isOfThisRun(service, task)) {
      return Stream.of(state.templateOf(task));
    }
    TaskSpec current = service.spec().taskTemplateOrEmpty();
    if (!service.hasUnfinishedUpdate() || isOfCurrentSpec(service, task)) {
      return Stream.of(
          TaskStaleness.isSameButForPlacement(state, service, task)
              ? current
              : state.templateOf(task));
    }
    return Stream.concat(
        Stream.of(state.templateOf(task), current),
        service.rollbackSpecs().map(ServiceSpec::taskTemplateOrEmpty));
  }

  private static boolean isOfCurrentSpec(Service service, Task task) {
    return task.bookkeeping().specVersion() == service.bookkeeping().specVersion();
  }

  private static boolean fits(ClusterState state, Node node, Task task, FreeResources free) {
    Resources total = node.description().resources();
    boolean reported = total.nanoCpus().isPresent() || total.memoryBytes().isPresent();
    return !reported
        || (free.hasCpuAndMemory(reservations(state, task)) && free.has(assignedResources(task)));
  }

  private static Resources reservations(ClusterState state, Task task) {
    return state.templateOf(task).reservations();
  }

  private static List<GenericResource> assignedResources(Task task) {
    return task.genericResources().orElse(List.of());
  }

  private static Task evicted(Task task, String why, DecisionContext context) {
    return TaskTransitions.observed(
        task,
        task.status()
            .withState(TaskState.REJECTED)
            .withMessage(FrozenText.EVICTED.text())
            .withErr(why)
            .withTimestamp(context.wallClock()),
        context);
  }
}

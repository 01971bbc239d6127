package dev.waggle.manager.core.deciders.orchestrator;

import dev.waggle.manager.core.deciders.restart.RestartRule;
import dev.waggle.manager.core.deciders.schedule.FreeResources;
import dev.waggle.manager.core.deciders.schedule.PlatformFilter;
import dev.waggle.manager.core.deciders.schedule.RunFilter;
import dev.waggle.manager.core.deciders.schedule.StoredImageFilter;
import dev.waggle.manager.core.state.ClusterState;
import dev.waggle.manager.core.state.slot.DesiredState;
import dev.waggle.model.constraint.ConstraintMatcher;
import dev.waggle.model.constraint.ConstraintParser;
import dev.waggle.model.id.NodeId;
import dev.waggle.model.object.Node;
import dev.waggle.model.object.RetainedSpec;
import dev.waggle.model.object.Service;
import dev.waggle.model.object.Task;
import dev.waggle.model.object.node.NodeState;
import dev.waggle.model.spec.Availability;
import dev.waggle.model.spec.service.Placement;
import dev.waggle.model.spec.service.TaskSpec;
import dev.waggle.model.task.TaskState;
import java.util.Optional;

/** Detects dirty tasks: those that no longer match their service's spec and must be replaced. */
public final class TaskStaleness {
  private TaskStaleness() {}

  /**
   * Whether the task's spec differs from the service's current one. Ignores the replica count,
   * labels other than run options, the update config, notation ({@link SpecEquivalence}), and a
   * changed placement that the task's node still satisfies.
   */
  public static boolean isDirty(ClusterState state, Service service, Task task) {
    return task.bookkeeping().specVersion() != service.bookkeeping().specVersion()
        && differs(state, service, task);
  }

  /**
   * Whether the task matches the service's spec, ignoring placement. After an update, a task
   * differs only if its replacement failed.
   */
  public static boolean isSameButForPlacement(ClusterState state, Service service, Task task) {
    return task.bookkeeping().specVersion() == service.bookkeeping().specVersion()
        || state
            .specOf(task)
            .filter(actual -> sameButForPlacement(actual, TaskFactory.retainedSpec(service)))
            .isPresent();
  }

  /**
   * Whether the task's node takes tasks, meets the constraints that the service has now, and could
   * run its new task if nothing else ran there.
   */
  public static boolean nodeFitsNewSpec(ClusterState state, Service service, Task task) {
    TaskSpec wanted = service.spec().taskTemplateOrEmpty();
    return meetsConstraints(state, task, wanted.placementOrDefault())
        && task.nodeId()
            .flatMap(state.nodes()::get)
            .filter(node -> node.status().state() == NodeState.READY)
            .filter(node -> node.spec().availabilityOrDefault() == Availability.ACTIVE)
            .filter(node -> RunFilter.refusal(node, service.policies()).isEmpty())
            .filter(node -> PlatformFilter.suits(node, PlatformFilter.placementOf(state, wanted)))
            .filter(node -> StoredImageFilter.refusal(state, node, wanted).isEmpty())
            .filter(
                node -> FreeResources.of(node.description().resources()).has(wanted.reservations()))
            .isPresent();
  }

  /** Whether a task that should run is dirty. */
  public static boolean hasDirtyTask(ClusterState state, Service service) {
    return state
        .streamTasksOf(service.id())
        .anyMatch(task -> DesiredState.isWanted(task) && isDirty(state, service, task));
  }

  /** Whether both specs ask for the same containers, wherever those run. */
  public static boolean isSameButForPlacement(Service one, Service other) {
    return sameButForPlacement(TaskFactory.retainedSpec(one), TaskFactory.retainedSpec(other));
  }

  /** Whether both specs ask for the same containers with the same placement. */
  public static boolean isSameRelease(Service one, Service other) {
    return isSameButForPlacement(one, other)
        && one.spec()
            .taskTemplateOrEmpty()
            .placementOrDefault()
            .equals(other.spec().taskTemplateOrEmpty().placementOrDefault());
  }

  private static boolean sameButForPlacement(RetainedSpec actual, RetainedSpec wanted) {
    return samePortsAndOptions(actual, wanted)
        && SpecEquivalence.sameButForPlacement(actual.taskTemplate(), wanted.taskTemplate());
  }

  private static boolean samePortsAndOptions(RetainedSpec actual, RetainedSpec wanted) {
    return SpecEquivalence.same(actual.endpoint(), wanted.endpoint())
        && actual.policiesOrNone().run().equals(wanted.policiesOrNone().run());
  }

  private static boolean differs(ClusterState state, Service service, Task task) {
    Optional<RetainedSpec> actual = state.specOf(task);
    if (actual.isEmpty()) {
      return true;
    }
    RetainedSpec wanted = TaskFactory.retainedSpec(service);
    return !samePortsAndOptions(actual.get(), wanted)
        || !sameCredentials(task, actual.get(), wanted)
        || !sameTemplate(state, task, actual.get().taskTemplate(), wanted.taskTemplate());
  }

  /** Registry credentials matter only until the task has pulled its image. */
  private static boolean sameCredentials(Task task, RetainedSpec actual, RetainedSpec wanted) {
    boolean pulled =
        !task.state().isBefore(TaskState.READY) && !task.state().isAfter(TaskState.RUNNING);
    return pulled || actual.registryAuth().equals(wanted.registryAuth());
  }

  private static boolean sameTemplate(
      ClusterState state, Task task, TaskSpec actual, TaskSpec wanted) {
    Placement placement = wanted.placementOrDefault();
    return SpecEquivalence.sameButForPlacement(actual, wanted)
        && (actual.placementOrDefault().equals(placement) || mayStay(state, task, placement));
  }

  /** Whether the task may stay under a new placement. Pending and evicted tasks never may. */
  private static boolean mayStay(ClusterState state, Task task, Placement placement) {
    return !task.state().isBefore(TaskState.ASSIGNED)
        && !RestartRule.wasEvicted(task)
        && meetsConstraints(state, task, placement);
  }

  private static boolean meetsConstraints(ClusterState state, Task task, Placement placement) {
    Optional<Node> node = task.nodeId().flatMap((NodeId id) -> state.nodes().get(id));
    return node.isPresent()
        && ConstraintParser.parseAll(placement.constraintsOrEmpty())
            .filter(constraints -> ConstraintMatcher.matches(node.get(), constraints))
            .isPresent();
  }
}

package dev.waggle.manager.core.rules.write;

import dev.waggle.manager.core.deciders.orchestrator.ServingRelease;
import dev.waggle.manager.core.deciders.orchestrator.TaskFactory;
import dev.waggle.manager.core.deciders.orchestrator.TaskStaleness;
import dev.waggle.manager.core.deciders.restart.CrashLoop;
import dev.waggle.manager.core.deciders.restart.RestartRule;
import dev.waggle.manager.core.state.ClusterState;
import dev.waggle.manager.core.state.Draft;
import dev.waggle.manager.core.state.data.VolumePins;
import dev.waggle.manager.core.state.decision.DecisionContext;
import dev.waggle.manager.core.state.slot.DesiredState;
import dev.waggle.model.id.ServiceId;
import dev.waggle.model.object.Service;
import dev.waggle.model.object.Task;
import dev.waggle.model.object.service.Release;
import dev.waggle.model.object.service.UpdatePhase;
import dev.waggle.model.object.service.UpdateStatus;
import dev.waggle.model.policy.Stopped;
import dev.waggle.model.task.Failures;
import dev.waggle.model.task.TaskState;
import java.util.Optional;
import java.util.function.Predicate;
import java.util.stream.LongStream;
import java.util.stream.Stream;

/** Keeps track of the last release of a service that worked. */
public final class ReleaseRules {
  private ReleaseRules() {}

  /** Remembers the replaced spec if it has worked. Otherwise the one before stays the last good. */
  static Service lastGood(SpecWrite write, Service next) {
    return switch (write.cause()) {
      case CREATE, AUTO_ROLLBACK, AUTOSCALE, STOP_OR_START -> next;
      // The user rejects the spec that they leave, however well its tasks run.
      case ROLLBACK, STACK_ROLLBACK ->
          isLastGood(TaskFactory.lastReleased(write.origin())) && !isLastGood(next)
              ? next.withLastGood(Optional.empty())
              : next;
      case UPDATE, ADJUST, REPLACE_SECRET ->
          write.isNew() || next.spec().isJob() ? next : remember(write, next);
    };
  }

  private static Service remember(SpecWrite write, Service next) {
    Service old = TaskFactory.lastReleased(write.origin());
    boolean isNewRelease = !TaskStaleness.isSameRelease(old, next);
    boolean isKnown =
        old.lastGood().isPresent()
            ? write.origin().hold().isPresent() && isLastGood(old) && isNewRelease
            : !isNewRelease;
    if (isKnown || !hasWorked(write.draft().state(), old, write.context())) {
      return next;
    }
    Service.Bookkeeping bookkeeping = old.bookkeeping();
    Release release =
        new Release(
            old.spec(), bookkeeping.specVersion(), bookkeeping.registryAuth(), old.policies());
    return next.withLastGood(isNewRelease ? Optional.of(release) : Optional.empty());
  }

  /** Scaling is no release: a rollback keeps the count, and a paused update stays paused. */
  static Service scaling(SpecWrite write, Service next) {
    return switch (write.cause()) {
      case CREATE, REPLACE_SECRET, STOP_OR_START, ROLLBACK, AUTO_ROLLBACK, STACK_ROLLBACK -> next;
      case UPDATE, ADJUST, AUTOSCALE ->
          next.lastGood().isPresent() && isOnlyScaled(write.origin(), next)
              ? scaled(write, next)
              : next;
    };
  }

  private static boolean isOnlyScaled(Service old, Service next) {
    return old.spec().replicas() != next.spec().replicas()
        && !Stopped.is(next.spec())
        && TaskStaleness.isSameRelease(old, next)
        && old.spec().updateOrDefault().equals(next.spec().updateOrDefault())
        && old.bookkeeping().registryAuth().equals(next.bookkeeping().registryAuth());
  }

  private static Service scaled(SpecWrite write, Service next) {
    Service old = write.origin();
    long replicas = next.spec().replicas();
    long ofLastGood =
        staysSingleWriter(write.draft().state(), next) ? Math.min(replicas, 1) : replicas;
    Service scaled = next.withLastGood(next.lastGood().map(good -> good.withReplicas(ofLastGood)));
    // A new run would stop another healthy task for the spec that has failed.
    return replicas > 0
            && old.hold().isEmpty()
            && (old.isUpdatePaused() || new ServingRelease(write.draft().state(), old).isOld())
        ? scaled
            .withUpdateStatus(old.updateStatus())
            .withBookkeeping(scaled.bookkeeping().withUpdateRun(old.bookkeeping().updateRun()))
        : scaled;
  }

  /**
   * Scaling a release whose replicas share no files asks for no further servers on the old files.
   * The orchestrator knows a single writer by the count that is kept here.
   */
  private static boolean staysSingleWriter(ClusterState state, Service service) {
    VolumePins pins = VolumePins.of(state);
    return TaskFactory.lastGood(service).filter(pins::isSingleWriter).isPresent()
        && pins.sharedByReplicas(service).isEmpty();
  }

  /** Forgets the older release after an update that completed without failing. */
  public static Service afterSuccess(ClusterState state, Service service) {
    return service.lastGood().isPresent() && workingTasks(state, service).findAny().isPresent()
        ? service.withLastGood(Optional.empty())
        : service;
  }

  /** Forgets the older release once a spec whose update failed or was cut short has lasted. */
  public static void forgetIfWorked(Draft draft, DecisionContext context, ServiceId id) {
    Service service = draft.state().services().get(id).orElseThrow();
    if (isUnproven(service) && hasWorked(draft.state(), service, context)) {
      draft.put(service.withLastGood(Optional.empty()));
    }
  }

  /** When, in cluster time, the tasks of such a spec will have lasted. */
  public static LongStream deadlines(ClusterState state, Service service) {
    return isUnproven(service)
        ? workingTasks(state, service).mapToLong(task -> steadyAtMillis(service, task))
        : LongStream.empty();
  }

  private static boolean isUnproven(Service service) {
    return service.lastGood().isPresent() && service.updatePhase() == UpdatePhase.NONE;
  }

  private static long steadyAtMillis(Service service, Task task) {
    return task.bookkeeping().runningSinceMillis()
        + Math.max(
            Failures.MIN_STEADY_MILLIS,
            service.spec().updateOrDefault().monitorOrDefault().toMillis());
  }

  /** Returns the service with the target of an automatic rollback as its previous spec. */
  public static Service withRollbackTarget(
      ClusterState state, Service service, DecisionContext context) {
    // A held update may have cut short the one before, which has served since.
    Service serving = TaskFactory.effective(service);
    if (service.previousSpecServes()
        && !isLastGood(serving)
        && hasWorked(state, serving, context)) {
      return service;
    }
    return TaskFactory.lastGood(service)
        .map(good -> SpecRules.withPrevious(service, good))
        .orElse(service);
  }

  private static boolean isLastGood(Service service) {
    return TaskFactory.lastGood(service)
        .filter(good -> TaskStaleness.isSameRelease(good, service))
        .isPresent();
  }

  /**
   * Whether the spec's update has succeeded, or its first deploy runs. After an update that failed
   * or was cut short, a task must have lasted to displace an older release: it may still crash.
   */
  private static boolean hasWorked(ClusterState state, Service service, DecisionContext context) {
    boolean unfinished = service.hasUnfinishedUpdate();
    if (service.lastGood().isEmpty() && !unfinished) {
      return service.updateStatus().flatMap(UpdateStatus::completedAt).isPresent()
          || workingTasks(state, service).findAny().isPresent();
    }
    Predicate<Task> hasLasted =
        task ->
            service.lastGood().isEmpty()
                || context.clusterMillis() >= steadyAtMillis(service, task);
    return !(unfinished && TaskStaleness.hasDirtyTask(state, service))
        && workingTasks(state, service)
            .anyMatch(task ->
                task.state() == TaskState.RUNNING
                    ? task.status().isConfirmedRunning() && hasLasted.test(task)
                    : !unfinished);
  }

  private static Stream<Task> workingTasks(ClusterState state, Service service) {
    return state
        .streamTasksOf(service.id())
        .filter(task ->
            (task.state() == TaskState.RUNNING && DesiredState.isWanted(task))
                || RestartRule.hasCompletedAsIntended(state, task))
        .filter(task ->
            CrashLoop.of(state, task).isEmpty() && !TaskStaleness.isDirty(state, service, task));
  }
}

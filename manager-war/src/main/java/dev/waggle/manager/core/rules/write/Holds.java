package dev.waggle.manager.core.rules.write;

import dev.waggle.manager.core.deciders.orchestrator.TaskFactory;
import dev.waggle.manager.core.deciders.orchestrator.TaskStaleness;
import dev.waggle.manager.core.state.ClusterState;
import dev.waggle.manager.core.state.Draft;
import dev.waggle.manager.core.state.decision.DecisionContext;
import dev.waggle.manager.core.state.decision.TaskTransitions;
import dev.waggle.manager.core.state.slot.DesiredState;
import dev.waggle.model.object.Service;
import dev.waggle.model.object.service.Hold;
import dev.waggle.model.policy.Stopped;
import dev.waggle.model.task.TaskState;
import java.time.Instant;
import java.util.List;
import java.util.Optional;

/**
 * Defers (holds) a new spec or job run until the service's dependencies are ready. {@code
 * StartOrder} releases the hold.
 */
public final class Holds {
  private Holds() {}

  /**
   * Notes a client's write, and holds the service if it has a new spec or run.
   *
   * @param rollback whether this is a rollback, which need not wait if its spec has run before
   */
  static Service afterWrite(Draft draft, Service after, boolean rollback, DecisionContext context) {
    draft.markWritten(after.id());
    Optional<Hold.Previous> previous = after.hold().map(Hold::previous);
    boolean willNotRun = after.isRunClosed() && after.cron().isEmpty();
    if (willNotRun || (after.policies().dependsOn().isEmpty() && previous.isEmpty())) {
      return after;
    }
    ClusterState state = draft.state();
    Optional<Service> before = state.services().get(after.id());
    boolean specChanged =
        before
            .filter(
                old -> TaskStaleness.isSameButForPlacement(TaskFactory.lastReleased(old), after))
            .isEmpty();
    // The runs of a cron job go on with its previous spec, as the tasks of a service do.
    boolean keepsRunning =
        after.cron().isPresent()
            && before.flatMap(Service::cron).isPresent()
            && after.previousSpec().isPresent();
    if (CronRuns.isAwaited(after)
        && !after.jobStatus().equals(before.flatMap(Service::jobStatus))) {
      // A forced run is no part of a deploy, so it waits for no further write.
      Hold.Previous old = keepsRunning ? Hold.Previous.SERVES : Hold.Previous.NONE;
      return withHold(
          after,
          after
              .hold()
              .orElse(new Hold(old, context.wallClock(), List.of(), context.clusterMillis())));
    }
    if (after.cron().isPresent() && !specChanged && !after.previousSpecServes()) {
      return after;
    }
    // After a stop all tasks are new, as at the first deploy.
    boolean startsAgain =
        !specChanged
            && previous.isEmpty()
            && before.filter(old -> Stopped.is(old.spec())).isPresent()
            && !Stopped.is(after.spec());
    if (before.isEmpty()
        || startsAgain
        || (after.spec().isJob() && !keepsRunning)
        || previous.equals(Optional.of(Hold.Previous.NONE))) {
      return putOnHold(state, after, Hold.Previous.NONE, context);
    }
    if (specChanged && !rollback) {
      boolean hasLiveTasks = state.tasksOf(after.id()).stream().anyMatch(DesiredState::isWanted);
      return putOnHold(
          state,
          after,
          previous.orElse(
              hasLiveTasks || keepsRunning ? Hold.Previous.SERVES : Hold.Previous.STOPPED),
          context);
    }
    dropOutdated(draft, context, after);
    // Drop the held spec, or a second rollback would start it without its dependencies.
    return release(rollback && previous.isPresent() ? SpecRules.withoutPrevious(after) : after);
  }

  private static Service putOnHold(
      ClusterState state, Service service, Hold.Previous previous, DecisionContext context) {
    List<String> unwritten =
        service.policies().dependsOn().stream()
            .filter(name ->
                service.stack().isPresent()
                    && state.serviceNamed(name).flatMap(Service::stack).equals(service.stack()))
            .toList();
    // A new spec begins a new wait, so that an earlier rollback of a dependency does not fail it.
    Instant since =
        state
            .services()
            .get(service.id())
            .filter(old -> TaskStaleness.isSameButForPlacement(old, service))
            .flatMap(Service::hold)
            .map(Hold::since)
            .orElse(context.wallClock());
    return withHold(service, new Hold(previous, since, unwritten, context.clusterMillis()));
  }

  /** Removes the waiting tasks of an earlier held spec, so that they never start. */
  public static void dropOutdated(Draft draft, DecisionContext context, Service service) {
    if (service.hold().isPresent() && !service.previousSpecServes() && !service.spec().isJob()) {
      draft.state().tasksOf(service.id()).stream()
          .filter(task ->
              task.state().isBefore(TaskState.ASSIGNED)
                  && TaskStaleness.isDirty(draft.state(), service, task))
          .forEach(task -> draft.put(TaskTransitions.desired(task, TaskState.REMOVE, context)));
    }
  }

  public static Service withHold(Service service, Hold hold) {
    return service.withPolicyState(policy -> policy.withHold(Optional.of(hold)));
  }

  public static Service release(Service service) {
    return service.withPolicyState(policy -> policy.withHold(Optional.empty()));
  }
}

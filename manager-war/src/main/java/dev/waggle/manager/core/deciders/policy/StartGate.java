package dev.waggle.manager.core.deciders.policy;

import dev.waggle.manager.core.deciders.allocate.Allocator;
import dev.waggle.manager.core.deciders.data.MovingData;
import dev.waggle.manager.core.deciders.orchestrator.Migrations;
import dev.waggle.manager.core.deciders.orchestrator.TaskFactory;
import dev.waggle.manager.core.deciders.restart.RestartRule;
import dev.waggle.manager.core.deciders.schedule.Scheduler;
import dev.waggle.manager.core.rules.write.CronRuns;
import dev.waggle.manager.core.state.ClusterState;
import dev.waggle.manager.core.state.Draft;
import dev.waggle.manager.core.state.decision.Decider;
import dev.waggle.manager.core.state.decision.DecisionContext;
import dev.waggle.manager.core.state.decision.TaskTransitions;
import dev.waggle.manager.core.state.slot.DesiredState;
import dev.waggle.model.id.NodeId;
import dev.waggle.model.id.ServiceId;
import dev.waggle.model.meta.FrozenText;
import dev.waggle.model.object.Service;
import dev.waggle.model.object.Task;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.TreeSet;
import java.util.function.Predicate;
import java.util.function.ToLongFunction;

/**
 * Keeps tasks from the scheduler until their service's dependencies are ready. The first tasks of a
 * new spec or job run wait indefinitely. Later tasks, such as restarts, wait a minute at most, so
 * that outages do not cascade.
 */
public final class StartGate implements Decider {
  private static final long NEW_TASK_WAIT_MILLIS = 60_000;

  private final Predicate<NodeId> takesTasks;
  private final Set<ServiceId> waiting = new TreeSet<>();
  private long nextMillis = Long.MAX_VALUE;

  public StartGate(Predicate<NodeId> takesTasks) {
    this.takesTasks = takesTasks;
  }

  @Override
  public void decide(Draft draft, DecisionContext context) {
    ClusterState state = draft.state();
    nextMillis = Long.MAX_VALUE;
    if (state.servicesWithPolicies().isEmpty() || !state.hasUnassignedTasks()) {
      return;
    }
    Set<ServiceId> toCheck = draft.dirtyServices();
    toCheck.addAll(waiting);
    waiting.clear();
    Dependencies dependencies = new Dependencies(state, takesTasks, context.clusterMillis());
    toCheck.stream()
        .flatMap(id -> state.servicesWithPolicies().get(id).stream())
        .forEach(service -> holdOrRelease(draft, context, service, dependencies));
  }

  @Override
  public long nextMillis() {
    return nextMillis;
  }

  private void holdOrRelease(
      Draft draft, DecisionContext context, Service service, Dependencies dependencies) {
    if (draft.state().unassignedTasksOf(service.id()).isEmpty()) {
      return;
    }
    Optional<Wait> wait =
        forEarlierRun(draft.state(), service, context.clusterMillis())
            .or(() -> forDependency(service, dependencies));
    for (Task task : draft.state().unassignedTasksOf(service.id())) {
      if (!DesiredState.isWanted(task)
          || Allocator.awaitsAllocation(task)
          || MovingData.blocks(task)) {
        continue;
      }
      long deadline = wait.map(found -> found.deadline().applyAsLong(task)).orElse(0L);
      if (wait.isPresent() && context.clusterMillis() < deadline) {
        nextMillis = Math.min(nextMillis, deadline);
        waiting.add(service.id());
        TaskTransitions.setStatus(
            draft,
            context,
            task,
            task.status().withMessage(FrozenText.HELD.text()).withErr(wait.get().why()));
      } else if (Scheduler.isHeld(task)) {
        TaskTransitions.setStatus(
            draft, context, task, task.status().withMessage(Allocator.ALLOCATED).withoutErr());
      }
    }
  }

  private record Wait(String why, ToLongFunction<Task> deadline) {
    static Wait endless(String why) {
      return new Wait(why, _ -> Long.MAX_VALUE);
    }
  }

  private static Optional<Wait> forDependency(Service service, Dependencies dependencies) {
    // A client that forces a run asks for the newest spec.
    if (service.hold().isPresent()
        && (!service.previousSpecServes() || CronRuns.isAwaited(service))) {
      return Optional.of(
          Wait.endless(
              dependencies
                  .blockerOfHold(service)
                  .map(Dependencies.Unready::text)
                  .orElse(FrozenText.WAITS.text("its dependencies"))));
    }
    return dependencies
        .blockerOfRun(service)
        .map(unready -> Wait.endless(unready.text()))
        .or(() ->
            dependencies
                .blockerOfNewTask(TaskFactory.effective(service))
                .map(unready -> new Wait(unready.text(), StartGate::deadline)));
  }

  /** Keeps two runs of a job apart, whatever their slots and nodes. */
  private static Optional<Wait> forEarlierRun(ClusterState state, Service job, long nowMillis) {
    List<Task> earlier = job.spec().isJob() ? Migrations.stillRunning(state, job) : List.of();
    String why = FrozenText.WAITS.text(job.name() + ": its previous run is ");
    if (earlier.stream().anyMatch(DesiredState::isWanted)) {
      return Optional.of(
          Wait.endless(
              why + "still running. To stop it: docker service update --force " + job.name()));
    }
    return earlier.stream()
        .map(old -> RestartRule.stopDeadline(state, old))
        .max(Long::compare)
        .filter(end -> nowMillis < end)
        .map(end -> new Wait(why + "stopping", _ -> end));
  }

  /** Returns when the task stops waiting. Tasks of an update or a move never wait. */
  private static long deadline(Task task) {
    Task.Bookkeeping bookkeeping = task.bookkeeping();
    return bookkeeping.monitorPeriod().isPresent() || bookkeeping.move().isPresent()
        ? 0
        : bookkeeping.createdAtMillis() + NEW_TASK_WAIT_MILLIS;
  }
}

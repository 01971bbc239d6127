package dev.waggle.manager.core.deciders.stack;

import dev.waggle.manager.core.deciders.orchestrator.TaskStaleness;
import dev.waggle.manager.core.state.slot.DesiredState;
import dev.waggle.model.object.Service;
import dev.waggle.model.object.StackRevision;
import dev.waggle.model.policy.Labels;
import dev.waggle.model.spec.service.ServiceSpec;
import dev.waggle.model.stack.Reason;
import dev.waggle.model.stack.Rollout;
import dev.waggle.model.stack.Runs;
import dev.waggle.model.task.Failures;
import java.util.List;
import java.util.Optional;
import java.util.stream.LongStream;
import java.util.stream.Stream;

/**
 * Observes the {@link Runs} of a stack's newest revision. They are stored, because the tasks may be
 * gone by the time of a rollback.
 */
public record RevisionRuns(Stack stack, StackRevision newest) {
  /** Time to undo a failed move by hand. After it, the new data has rows that the former lacks. */
  private static final long NEW_DATA_MILLIS = 600_000;

  /**
   * Returns the revision in that state. One that ran in part stays good: to skip it would undo
   * every release since the node went away.
   */
  public StackRevision withState(Rollout state) {
    List<Service> changed = changed().toList();
    boolean nowhere =
        state == Rollout.CONVERGED
            && !changed.isEmpty()
            && changed.stream()
                .map(service -> StackReport.rollout(stack, service).progress())
                .allMatch(part ->
                    part.ready() == 0
                        && (part.state() != Rollout.CONVERGED || part.has(Reason.STOPPED)));
    return with(new Runs(nowhere, newest.runsOrDefault().onNewData())).withState(state);
  }

  /** Returns the revision with what has run until then. */
  StackRevision at(long nowMillis) {
    Runs known = newest.runsOrDefault();
    Stream<String> lasting =
        withNewData()
            .filter(service -> ranAt(service, NEW_DATA_MILLIS).anyMatch(at -> at <= nowMillis))
            .map(Service::name);
    return with(
        new Runs(
            known.nowhere() && workedAt().noneMatch(at -> at <= nowMillis),
            Stream.concat(known.onNewData().stream(), lasting).toList()));
  }

  /** When {@link #at} changes, if the tasks run on. */
  LongStream deadlines() {
    return LongStream.concat(
        workedAt(), withNewData().flatMapToLong(service -> ranAt(service, NEW_DATA_MILLIS)));
  }

  private StackRevision with(Runs runs) {
    return newest.withRuns(Optional.of(runs).filter(one -> !one.equals(Runs.AS_STATED)));
  }

  /** A job shows nothing about the release that it prepares. */
  private Stream<Service> changed() {
    return StackReport.awaitedServices(newest)
        .filter(RolloutScope.of(stack)::differsFromGood)
        .flatMap(name -> stack.service(name).stream())
        .filter(service -> !service.spec().isJob());
  }

  private LongStream workedAt() {
    if (!newest.runsOrDefault().nowhere()) {
      return LongStream.empty();
    }
    List<String> drifted =
        Drift.of(stack, newest).stream()
            .filter(Drift::isBeyondScaling)
            .map(change -> change.name())
            .toList();
    return changed()
        .filter(service -> !drifted.contains(service.name()))
        .flatMapToLong(service -> ranAt(service, Failures.MIN_STEADY_MILLIS));
  }

  private Stream<Service> withNewData() {
    return newest.isGood()
        ? Stream.empty()
        : new DataUse(stack)
            .changedUsers(newest)
            .filter(name -> !newest.runsOrDefault().onNewData().contains(name))
            .flatMap(name -> stack.service(name).stream())
            .filter(service ->
                newest
                    .specOf(service.name())
                    .filter(spec -> uses(spec).equals(uses(service.spec())))
                    .isPresent());
  }

  private static List<?> uses(ServiceSpec spec) {
    return List.of(
        spec.taskTemplateOrEmpty().containerOrEmpty().mountsOrEmpty(),
        Labels.policies(spec).dependsOn());
  }

  /** When each running task of the service's spec will have run that long. */
  private LongStream ranAt(Service service, long millis) {
    return stack
        .state()
        .streamTasksOf(service.id())
        .filter(task -> DesiredState.isWanted(task) && task.status().isConfirmedRunning())
        .filter(
            task -> !service.spec().isJob() && !TaskStaleness.isDirty(stack.state(), service, task))
        .mapToLong(task -> task.bookkeeping().runningSinceMillis() + millis);
  }
}

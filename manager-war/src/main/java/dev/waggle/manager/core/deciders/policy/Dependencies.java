package dev.waggle.manager.core.deciders.policy;

import dev.waggle.manager.core.deciders.orchestrator.JobProgress;
import dev.waggle.manager.core.deciders.orchestrator.SpecEquivalence;
import dev.waggle.manager.core.deciders.orchestrator.TaskFactory;
import dev.waggle.manager.core.deciders.orchestrator.TaskStaleness;
import dev.waggle.manager.core.deciders.restart.CrashLoop;
import dev.waggle.manager.core.deciders.restart.RestartRule;
import dev.waggle.manager.core.deciders.update.UpdateFailure;
import dev.waggle.manager.core.deciders.update.UpdateLimit;
import dev.waggle.manager.core.deciders.update.UpdateRetry;
import dev.waggle.manager.core.rules.write.CronRuns;
import dev.waggle.manager.core.state.ClusterState;
import dev.waggle.manager.core.state.slot.DesiredState;
import dev.waggle.manager.core.state.slot.NodeConditions;
import dev.waggle.model.id.NodeId;
import dev.waggle.model.meta.FrozenText;
import dev.waggle.model.meta.Printable;
import dev.waggle.model.object.Node;
import dev.waggle.model.object.Service;
import dev.waggle.model.object.Task;
import dev.waggle.model.object.service.CronState;
import dev.waggle.model.object.service.Hold;
import dev.waggle.model.object.service.JobStatus;
import dev.waggle.model.object.service.UpdateStatus;
import dev.waggle.model.policy.Schedule;
import dev.waggle.model.policy.Stopped;
import dev.waggle.model.spec.service.TaskSpec;
import dev.waggle.model.task.TaskState;
import java.time.Instant;
import java.util.Comparator;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.function.Predicate;

/**
 * Checks whether the dependencies of services are ready.
 *
 * @param takesTasks whether a node is live; after a power cut its tasks still appear to run
 * @param cache caches results by name, since many services may share a dependency
 */
public record Dependencies(
    ClusterState state,
    Predicate<NodeId> takesTasks,
    long nowMillis,
    Map<String, Optional<Unready>> cache) {
  private static final int MAX_TEXT_LENGTH = 400;
  private static final long MEND_MILLIS = 30_000;
  private static final String STOPPED = "it is stopped, and waggle stack start starts it";

  public Dependencies(ClusterState state, Predicate<NodeId> takesTasks, long nowMillis) {
    this(state, takesTasks, nowMillis, new HashMap<>());
  }

  /**
   * @param failed whether the dependency stays unready until an operator acts
   */
  public record Unready(String name, String why, boolean failed) {
    public String text() {
      return Printable.cut(FrozenText.WAITS.text(name + ": " + why), MAX_TEXT_LENGTH);
    }
  }

  /** Returns the dependency that a deferred (held) spec or job run waits for; failed ones first. */
  public Optional<Unready> blockerOfHold(Service service) {
    List<String> unwritten = service.hold().map(Hold::unwritten).orElse(List.of());
    return service.policies().dependsOn().stream()
        .flatMap(name ->
            (unwritten.contains(name)
                    ? duringDeploy(name)
                    : rolledBack(name, service)
                        .or(() ->
                            of(name)
                                .flatMap(unready ->
                                    crashedBefore(name, service)
                                        ? Optional.empty()
                                        : Optional.of(unready)))
                        .or(() -> heldSpec(name))
                        .or(() -> outdatedRun(name)))
                .stream())
        .max(Comparator.comparing(Unready::failed));
  }

  /**
   * Whether the dependency serves nobody, and was crashing before the held spec was written. The
   * old tasks lack it as much as the new ones will. One whose node is away or that starts will be
   * back.
   */
  private boolean crashedBefore(String name, Service held) {
    Hold hold = held.hold().orElse(null);
    Service other = state.serviceNamed(name).orElse(null);
    if (hold == null
        || other == null
        || other.spec().isJob()
        || Stopped.is(other.spec())
        || state.streamTasksOf(other.id()).anyMatch(this::isRunning)) {
      return false;
    }
    return state
            .streamTasksOf(other.id())
            .filter(task -> !TaskStaleness.isDirty(state, other, task))
            .flatMap(task -> CrashLoop.of(state, task).stream())
            .anyMatch(loop -> loop.since().isBefore(hold.since()))
        && (hold.previous() != Hold.Previous.NONE
            || (holdsUpRelease(held, new HashSet<>()) && staysBroken(other, hold)));
  }

  /** Whether it is a job for which the new spec of a service waits, also through other jobs. */
  private boolean holdsUpRelease(Service job, Set<String> seen) {
    return job.isUnscheduledJob()
        && seen.add(job.name())
        && job.stack().stream()
            .flatMap(stack -> state.servicesOfStack(stack).stream())
            .filter(
                one -> one.hold().isPresent() && one.policies().dependsOn().contains(job.name()))
            .anyMatch(one -> one.previousSpecServes() || holdsUpRelease(one, seen));
  }

  /** A job has few attempts, so the release first gets its chance to mend the dependency. */
  private boolean staysBroken(Service dependency, Hold hold) {
    return dependency.policies().dependsOn().stream().allMatch(name -> of(name).isEmpty())
        && state
            .streamTasksOf(dependency.id())
            .anyMatch(task ->
                RestartRule.hasEndedByItself(task)
                    && task.bookkeeping().statusAppliedAtMillis()
                        > hold.writtenAtMillis() + MEND_MILLIS);
  }

  /** Fails a dependency that was rolled back: the held spec was written for its new version. */
  private Optional<Unready> rolledBack(String name, Service held) {
    long since = held.hold().map(Hold::writtenAtMillis).orElse(Long.MAX_VALUE);
    return state
        .serviceNamed(name)
        .filter(other ->
            (held.cron().isEmpty() || held.previousSpecServes())
                && UpdateFailure.wasRolledBack(other))
        .filter(other ->
            (UpdateFailure.wasRolledBackForDependency(other)
                    && held.hold()
                        .filter(hold -> !rolledBackAt(other).isBefore(hold.since()))
                        .isPresent())
                || state.tasksOf(other.id()).stream()
                    .anyMatch(task ->
                        RestartRule.hasEndedByItself(task)
                            && task.bookkeeping().statusAppliedAtMillis() > since
                            && TaskStaleness.isDirty(state, other, task)))
        .map(_ -> new Unready(name, "its update was rolled back", true));
  }

  private static Instant rolledBackAt(Service service) {
    return service.updateStatus().flatMap(UpdateStatus::completedAt).orElse(service.updatedAt());
  }

  /** A cron job whose runs go on is not ready for a new spec while its own is held. */
  private Optional<Unready> heldSpec(String name) {
    return state
        .serviceNamed(name)
        .filter(job -> job.cron().isPresent() && job.hold().isPresent())
        .map(_ -> new Unready(name, "its new spec is held", false));
  }

  /** A manual job does not run when it is deployed, so its last run may be of an older release. */
  private Optional<Unready> outdatedRun(String name) {
    return state
        .serviceNamed(name)
        .filter(job -> job.policies().cron().filter(Schedule::isManual).isPresent())
        .filter(job ->
            state
                .streamTasksOf(job.id())
                .anyMatch(task ->
                    DesiredState.isOfThisRun(job, task)
                        && DesiredState.isJobDone(task)
                        && !hasSpecOf(job, task)))
        .map(_ ->
            new Unready(
                name,
                "its new spec has not run yet: docker service update --force " + name,
                false));
  }

  /** Ignores the counter of --force, which some clients reset. */
  private boolean hasSpecOf(Service job, Task task) {
    TaskSpec wanted = TaskFactory.retainedSpec(job).taskTemplate();
    return SpecEquivalence.sameButForPlacement(
        state.templateOf(task).withForceUpdate(wanted.forceUpdate()), wanted);
  }

  /**
   * Returns the dependency that a cron job's run waits for before its first task. The live spec
   * needs no new release of a dependency, so a failed one does not block it.
   */
  public Optional<Unready> blockerOfRun(Service job) {
    boolean begins =
        job.cron().flatMap(CronState::run).isPresent()
            && state
                .streamTasksOf(job.id())
                .allMatch(task ->
                    !DesiredState.isOfThisRun(job, task)
                        || task.state().isBefore(TaskState.ASSIGNED));
    return TaskFactory.effective(job).policies().dependsOn().stream()
        .filter(name -> begins && state.serviceNamed(name).filter(this::allowsRun).isEmpty())
        .flatMap(name -> of(name).stream())
        .findFirst();
  }

  private boolean allowsRun(Service other) {
    return other.spec().isJob()
        ? other.isUnscheduledJob()
            && state
                .streamTasksOf(other.id())
                .noneMatch(task -> RestartRule.mayStillRun(state, task))
        : whyNotServing(other).isEmpty();
  }

  /** An early pass is enough during an update, but not at a first start. */
  private Optional<String> whyNotServing(Service service) {
    return whyUnready(
        service, task -> !task.status().isProvisional() || service.hasUnfinishedUpdate());
  }

  /** Treats a dependency as pending during a deploy: its state may be from the previous one. */
  private Optional<Unready> duringDeploy(String name) {
    return of(name)
        .filter(unready -> !unready.failed())
        .or(() -> Optional.of(new Unready(name, "the deploy may still change it", false)));
  }

  public Optional<Unready> of(String name) {
    return cache.computeIfAbsent(name, this::check);
  }

  private Optional<Unready> check(String name) {
    Service service = state.serviceNamed(name).orElse(null);
    if (service == null) {
      return Optional.of(new Unready(name, FrozenText.NO_SERVICE.text(name), false));
    }
    // Such an update may wait for days, and must not hold up the releases of other services.
    boolean isStalled = UpdateLimit.stalled(state, service).isPresent();
    Optional<String> why =
        service.spec().isJob()
            ? whyJobUnready(service)
            : whyUnready(
                service,
                task ->
                    !task.status().isProvisional()
                        && (isStalled || !TaskStaleness.isDirty(state, service, task)));
    Optional<String> failure =
        service.isUpdatePaused()
            ? service.updateStatus().map(UpdateStatus::message)
            : failedRun(service);
    return why.map(text -> new Unready(name, failure.orElse(text), failure.isPresent()));
  }

  /** Reads a cron job's failure from its runs. A deploy resets its status without running it. */
  private static Optional<String> failedRun(Service job) {
    return job.cron()
        .filter(cron -> cron.run().isEmpty())
        .flatMap(CronState::last)
        .filter(last -> last.result() == CronState.Result.FAILED)
        .map(last -> last.text(CronRuns.schedule(job)));
  }

  private Optional<String> whyJobUnready(Service job) {
    if (job.isRunClosed()) {
      // A stop may have cut a migration short.
      return Stopped.is(job.spec()) ? Optional.of(STOPPED) : Optional.empty();
    }
    if (job.jobStatus().flatMap(JobStatus::lastExecution).isEmpty()) {
      return Optional.of("it has not run yet");
    }
    JobProgress progress = JobProgress.of(state, job, nowMillis);
    boolean complete =
        progress.isOver()
            && progress.failed().isEmpty()
            && !progress.lacksCompletions(job)
            && job.runFailure().or(() -> failedRun(job)).isEmpty()
            && (job.hold().isEmpty() || job.previousSpecServes());
    return complete ? Optional.empty() : Optional.of("its run is not complete" + lostNeed(job));
  }

  /** Passes the cause on: a deploy shows the waits only of the services that it has changed. */
  private String lostNeed(Service job) {
    return job.policies().dependsOn().stream()
        .flatMap(name -> state.serviceNamed(name).stream())
        .flatMap(other ->
            lostNode(other)
                .map(node -> ", and needs %s, whose node %s is Down".formatted(other.name(), node))
                .stream())
        .findFirst()
        .orElse("");
  }

  /** The Down node on which a service has run, if its tasks have no other. */
  private Optional<String> lostNode(Service service) {
    List<Task> tasks = List.copyOf(state.tasksOf(service.id()));
    if (tasks.stream()
        .filter(DesiredState::isWanted)
        .flatMap(task -> task.nodeId().stream())
        .anyMatch(node -> !NodeConditions.isLost(state, node))) {
      return Optional.empty();
    }
    return tasks.stream()
        .filter(task -> task.state() == TaskState.RUNNING)
        .flatMap(task -> task.nodeId().flatMap(state.nodes()::get).stream())
        .filter(node -> NodeConditions.isLost(state, node.id()))
        .findFirst()
        .map(Node::displayName);
  }

  private Optional<String> whyUnready(Service service, Predicate<Task> qualifies) {
    if (state.streamTasksOf(service.id()).filter(this::isRunning).anyMatch(qualifies)) {
      return Optional.empty();
    }
    List<Task> wanted =
        state.tasksOf(service.id()).stream().filter(DesiredState::isWanted).toList();
    if (wanted.isEmpty()
        && state.tasksOf(service.id()).stream()
            .anyMatch(task -> UpdateRetry.isDone(state, task) && qualifies.test(task))) {
      return Optional.empty(); // a one-shot service that has completed
    }
    if (Stopped.is(service.spec())) {
      return Optional.of(STOPPED);
    }
    if (wanted.stream().noneMatch(this::isRunning)) {
      if (wanted.stream().anyMatch(task -> task.status().isUnhealthy())) {
        return Optional.of("it is unhealthy");
      }
      return Optional.of(
          "0 of "
              + (service.spec().isReplicated() ? service.spec().replicas() : wanted.size())
              + " tasks run"
              + lostNode(service).map(node -> ", and its node " + node + " is Down").orElse(""));
    }
    return Optional.of(
        wanted.stream().anyMatch(task -> task.status().isProvisional())
            ? "its new task has yet to pass a regular health check"
            : "no task of its new spec runs");
  }

  private boolean isRunning(Task task) {
    return DesiredState.isWanted(task)
        && task.status().isServing()
        && task.nodeId().filter(takesTasks).isPresent();
  }

  /** Returns the unready service, never a job, that a restarted or added task briefly waits for. */
  Optional<Unready> blockerOfNewTask(Service service) {
    return service.policies().dependsOn().stream()
        .flatMap(name -> state.serviceNamed(name).stream())
        .filter(other -> other.spec().isGlobal() || other.spec().replicas() > 0)
        .flatMap(other ->
            whyNotServing(other).map(why -> new Unready(other.name(), why, false)).stream())
        .findFirst();
  }
}

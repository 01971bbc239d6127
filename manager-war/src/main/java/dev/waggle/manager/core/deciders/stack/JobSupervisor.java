package dev.waggle.manager.core.deciders.stack;

import dev.waggle.manager.core.deciders.orchestrator.JobProgress;
import dev.waggle.manager.core.deciders.orchestrator.Migrations;
import dev.waggle.manager.core.deciders.orchestrator.TaskFactory;
import dev.waggle.manager.core.deciders.restart.AffectedServices;
import dev.waggle.manager.core.deciders.restart.RestartRule;
import dev.waggle.manager.core.deciders.schedule.Scheduler;
import dev.waggle.manager.core.deciders.update.UpdateFailure;
import dev.waggle.manager.core.rules.write.CronRuns;
import dev.waggle.manager.core.rules.write.Statuses;
import dev.waggle.manager.core.state.ClusterState;
import dev.waggle.manager.core.state.Draft;
import dev.waggle.manager.core.state.decision.Decider;
import dev.waggle.manager.core.state.decision.DecisionContext;
import dev.waggle.manager.core.state.decision.TaskTransitions;
import dev.waggle.model.id.ServiceId;
import dev.waggle.model.meta.FrozenText;
import dev.waggle.model.meta.Words;
import dev.waggle.model.object.Service;
import dev.waggle.model.object.StackRevision;
import dev.waggle.model.object.Task;
import dev.waggle.model.object.service.UpdateState;
import dev.waggle.model.policy.Label;
import dev.waggle.model.stack.Rollout;
import dev.waggle.model.task.TaskState;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.OptionalLong;
import java.util.Set;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.stream.Stream;

/** Fails the run of a job that takes too long, cannot start, or has failed its deploy. */
public final class JobSupervisor implements Decider {
  /** How long a job may keep failing while a service waits for it, if no revision judges it. */
  private static final Duration MAX_FAILING = Duration.ofMinutes(10);

  private final boolean hasDeadlines;
  private final Map<ServiceId, Long> dueMillis = new TreeMap<>();

  /**
   * @param hasDeadlines false in a forecast, which does not know how long a run takes
   */
  public JobSupervisor(boolean hasDeadlines) {
    this.hasDeadlines = hasDeadlines;
  }

  @Override
  public void decide(Draft draft, DecisionContext context) {
    for (ServiceId id : toCheck(draft, context.clusterMillis())) {
      dueMillis.remove(id);
      draft
          .state()
          .services()
          .get(id)
          .filter(service -> service.spec().isJob())
          .ifPresent(job -> new Check(draft, context, job).run());
    }
  }

  @Override
  public long nextMillis() {
    return dueMillis.values().stream().min(Long::compare).orElse(Long.MAX_VALUE);
  }

  /** Returns the services that are due or have changed, and the dependencies of the latter. */
  private Set<ServiceId> toCheck(Draft draft, long nowMillis) {
    ClusterState state = draft.state();
    Set<ServiceId> ids =
        state.servicesWithPolicies().isEmpty() && state.stackRevisions().isEmpty()
            ? new TreeSet<>()
            : AffectedServices.of(draft);
    for (ServiceId id : List.copyOf(ids)) {
      Stream.of(draft.base(), state)
          .flatMap(one -> one.servicesWithPolicies().get(id).stream())
          .flatMap(service -> service.policies().dependsOn().stream())
          .flatMap(name -> state.serviceNamed(name).stream())
          .forEach(dependency -> ids.add(dependency.id()));
    }
    dueMillis.entrySet().stream()
        .filter(due -> due.getValue() <= nowMillis)
        .forEach(due -> ids.add(due.getKey()));
    return ids;
  }

  /** One check of one job. */
  private final class Check {
    private final Draft draft;
    private final DecisionContext context;
    private Service job;

    Check(Draft draft, DecisionContext context, Service job) {
      this.draft = draft;
      this.context = context;
      this.job = job;
    }

    void run() {
      job.bookkeeping()
          .policy()
          .ifPresent(policy -> apply(Label.TIMEOUT, () -> limit(policy.runStartMillis())));
      if (job.cron().isPresent()) {
        apply(Label.CRON, this::failIfLate);
      } else {
        apply(Label.DEPENDS_ON, this::watchEarlierRun);
        apply(Label.DEPENDS_ON, this::showFailure);
      }
    }

    private void apply(Label policy, Runnable step) {
      draft.byPolicy(
          policy,
          () -> {
            step.run();
            draft.put(job);
          });
    }

    /** Whether the time is over. If not, the job is checked again when it is. */
    private boolean isOver(long sinceMillis, Duration time) {
      long end = sinceMillis + time.toMillis();
      if (hasDeadlines && end > context.clusterMillis()) {
        dueMillis.merge(job.id(), end, Math::min);
      }
      return hasDeadlines && end <= context.clusterMillis();
    }

    private void limit(OptionalLong stored) {
      ClusterState state = draft.state();
      for (Task task : Migrations.stillRunning(state, job)) {
        JobProgress.timeout(state, job, task)
            .filter(timeout -> isOver(task.bookkeeping().runningSinceMillis(), timeout))
            .ifPresent(_ -> stop(task));
      }
      if (stored.isPresent() && JobProgress.of(state, job, context.clusterMillis()).isOver()) {
        // A global job runs again on a node that joins later.
        job = job.withPolicyState(policy -> policy.withRunStartMillis(OptionalLong.empty()));
        return;
      }
      List<Task> remaining = JobProgress.remaining(state, job);
      Duration timeout =
          remaining.stream()
              .flatMap(task -> JobProgress.timeout(state, job, task).stream())
              .max(Duration::compareTo)
              .or(() -> TaskFactory.effective(job).policies().timeout())
              .orElse(null);
      if (timeout == null || (stored.isEmpty() && remaining.stream().allMatch(Scheduler::isHeld))) {
        return;
      }
      long start = stored.orElse(context.clusterMillis());
      job = job.withPolicyState(policy -> policy.withRunStartMillis(OptionalLong.of(start)));
      if (isOver(start, timeout)) {
        fail("it took longer than its timeout of " + Words.time(timeout), remaining);
      }
    }

    private void failIfLate() {
      List<Task> stuck = CronRuns.stuckTasks(draft.state(), job);
      OptionalLong since =
          stuck.stream().mapToLong(task -> task.bookkeeping().statusAppliedAtMillis()).max();
      if (since.isPresent() && isOver(since.getAsLong(), CronRuns.schedule(job).late())) {
        fail(UpdateFailure.ofUnstarted(draft.state(), stuck.getFirst()), stuck);
      }
    }

    private void watchEarlierRun() {
      if (Migrations.hasEarlierRun(draft.state(), job)) {
        // The orchestrator decides again whether it may finish, as after a drain or a lost node.
        draft.markDirty(job.id());
        if (Migrations.mayBeOne(draft.state(), job)) {
          // StartGate holds and releases only the tasks of services that have a policy state.
          job = job.withPolicyState(same -> same);
        }
      }
    }

    /** Marks a failed job as paused. Otherwise the Docker CLI would wait for it forever. */
    private void showFailure() {
      if (job.hold().isPresent() || job.isRunClosed()) {
        return;
      }
      ClusterState state = draft.state();
      List<Service> dependents = Migrations.dependents(state, job).toList();
      if (dependents.isEmpty()
          && job.policies().dependsOn().isEmpty()
          && job.runFailure().isEmpty()) {
        return;
      }
      Optional<String> ended =
          JobProgress.of(state, job, context.clusterMillis())
              .failed()
              .map(task -> UpdateFailure.ofRun(state, task));
      if (!dependents.isEmpty() && job.runFailure().isEmpty()) {
        // A late success would roll the dependents out while nobody watches.
        failedDeploy()
            .or(() -> longFailure(dependents))
            .ifPresent(why ->
                fail(
                    ended.orElse(why),
                    JobProgress.remaining(state, job).stream()
                        .filter(task -> !JobProgress.mayHaveStarted(task))
                        .toList()));
      }
      job =
          job.runFailure()
              .or(() -> ended)
              .map(why ->
                  Statuses.withStatus(
                      job, UpdateState.PAUSED, FrozenText.JOB_FAILED.text(why), context))
              .orElse(job.isUpdatePaused() ? job.withoutUpdateStatus() : job);
    }

    private Optional<String> failedDeploy() {
      return job.stack()
          .flatMap(name -> new Stack(draft.state(), name).newest())
          .filter(StackRevision::isRollingOut)
          .map(newest ->
              new ServiceRollout(draft.state(), job.withoutUpdateStatus(), newest.createdMillis())
                  .progress())
          .filter(part -> part.state() == Rollout.FAILED)
          .map(part -> part.text());
    }

    private Optional<String> longFailure(List<Service> dependents) {
      if (dependents.stream().noneMatch(other -> other.hold().isPresent())) {
        return Optional.empty();
      }
      return JobProgress.remaining(draft.state(), job).stream()
          .filter(task ->
              !JobProgress.mayHaveStarted(task)
                  && RestartRule.maxAttempts(draft.state(), task) == 0)
          .flatMap(task ->
              task
                  .bookkeeping()
                  .failures()
                  .filter(streak ->
                      streak.count() >= Rollout.ATTEMPTS
                          && streak.since().plus(MAX_FAILING).isBefore(task.createdAt()))
                  .stream())
          .findFirst()
          .map(streak -> "it gave up after " + streak.count() + " attempts: " + streak.error());
    }

    private void fail(String why, List<Task> toStop) {
      toStop.forEach(this::stop);
      job =
          job.cron().isPresent()
              ? CronRuns.endRun(job, Optional.of(why), context)
              : job.withPolicyState(policy -> policy.withRunFailure(Optional.of(why)));
    }

    private void stop(Task task) {
      draft.put(TaskTransitions.desired(task, TaskState.SHUTDOWN, context));
    }
  }
}

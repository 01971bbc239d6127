package dev.waggle.manager.core.rules.write;

import dev.waggle.manager.core.deciders.orchestrator.JobProgress;
import dev.waggle.manager.core.deciders.orchestrator.TaskFactory;
import dev.waggle.manager.core.deciders.schedule.Scheduler;
import dev.waggle.manager.core.state.ClusterState;
import dev.waggle.manager.core.state.Draft;
import dev.waggle.manager.core.state.decision.DecisionContext;
import dev.waggle.manager.core.state.decision.TaskTransitions;
import dev.waggle.manager.core.state.slot.TaskSlot;
import dev.waggle.model.meta.FrozenText;
import dev.waggle.model.object.Service;
import dev.waggle.model.object.Task;
import dev.waggle.model.object.service.CronState;
import dev.waggle.model.object.service.JobIteration;
import dev.waggle.model.object.service.JobStatus;
import dev.waggle.model.object.service.UpdateState;
import dev.waggle.model.policy.Labels;
import dev.waggle.model.policy.Schedule;
import dev.waggle.model.task.TaskState;
import java.time.Instant;
import java.util.Collections;
import java.util.List;
import java.util.Optional;

/** The state transitions of a cron job: on a client's write, and when a run starts or ends. */
public final class CronRuns {
  private CronRuns() {}

  /**
   * Updates the cron state after a client's write. Unless forced, it neither starts nor stops a
   * run, even one that began before the job had a schedule.
   *
   * @param forced whether the client asks for a run now
   */
  static Service afterWrite(
      ClusterState state, Service before, Service job, boolean forced, DecisionContext context) {
    Schedule schedule = schedule(job);
    CronState cron = job.cron().orElseGet(() -> initialState(state, job, context));
    if (before.policies().cron().filter(schedule::hasSameTimes).isEmpty()) {
      cron =
          fromNow(cron, schedule, context)
              .withSuspended(
                  cron.suspended()
                      .or(() -> before.policies().cron())
                      .filter(former -> schedule.isManual() && !former.isManual()));
    }
    // A forced run keeps waiting for the held spec. Otherwise it would start with the previous one.
    boolean awaited = isAwaited(before) && before.previousSpecServes();
    Service updated =
        withCron(
            job.withJobStatus(
                job.jobStatus().orElse(new JobStatus(new JobIteration(0), Optional.empty()))),
            cron.withRun(cron.run().map(run -> run.withAwaited(awaited))));
    return forced
        ? startRun(state, updated, context.wallClock(), true, context)
        : refreshStatus(updated, context);
  }

  private static CronState initialState(ClusterState state, Service job, DecisionContext context) {
    Optional<Instant> since = job.jobStatus().flatMap(JobStatus::lastExecution);
    Optional<CronState.Run> run =
        since.isEmpty() || JobProgress.of(state, job, context.clusterMillis()).isOver()
            ? Optional.empty()
            : Optional.of(newRun(state, job, since.get(), false));
    return CronState.of(context.wallClock(), run, List.of());
  }

  private static CronState.Run newRun(
      ClusterState state, Service job, Instant due, boolean forced) {
    return new CronState.Run(
        due,
        forced,
        TaskSlot.isGlobal(job) ? JobProgress.eligibleNodes(state, job) : List.of(),
        false);
  }

  /** Skips all runs up to now after a restore: the original swarm may have executed them. */
  public static void afterRestore(Draft draft, DecisionContext context) {
    for (Service job : draft.state().servicesWithPolicies()) {
      job.cron()
          .ifPresent(cron -> {
            CronState marked =
                cron.withRun(cron.run().map(run -> run.withRestored(true).withAwaited(false)));
            draft.put(
                refreshStatus(withCron(job, fromNow(marked, schedule(job), context)), context));
            draft.state().tasksOf(job.id()).stream()
                .filter(task -> task.state().isBefore(TaskState.RUNNING))
                .forEach(
                    task -> draft.put(TaskTransitions.desired(task, TaskState.SHUTDOWN, context)));
          });
    }
  }

  private static CronState fromNow(CronState cron, Schedule schedule, DecisionContext context) {
    return advanceTo(
        cron, schedule, Collections.max(List.of(cron.countedTo(), context.wallClock())));
  }

  public static CronState advanceTo(CronState cron, Schedule schedule, Instant instant) {
    return cron.withCountedTo(instant).withNext(schedule.after(instant).findFirst());
  }

  /** Starts the job's next run, replacing any run in progress. */
  public static Service startRun(
      ClusterState state, Service job, Instant due, boolean forced, DecisionContext context) {
    CronState cron = archiveRun(job, CronState.Result.REPLACED, "the next run began", context);
    return refreshStatus(
        withCron(job, cron.withRun(Optional.of(newRun(state, job, due, forced))))
            .inNextRun(context.wallClock()),
        context);
  }

  /**
   * Returns the run's remaining tasks if none of them can start. A wait for a dependency counts
   * only if it has paused a forced run: a scheduled run would use the live spec instead.
   */
  public static List<Task> stuckTasks(ClusterState state, Service job) {
    List<Task> remaining = JobProgress.remaining(state, job);
    boolean stuck =
        job.cron().flatMap(CronState::run).isPresent()
            && remaining.stream()
                .allMatch(task ->
                    Scheduler.isHeld(task) ? job.isUpdatePaused() : JobProgress.cannotStart(task));
    return stuck ? remaining : List.of();
  }

  public static Service endRun(Service job, Optional<String> failure, DecisionContext context) {
    CronState cron =
        archiveRun(
            job,
            failure.isPresent() ? CronState.Result.FAILED : CronState.Result.COMPLETED,
            failure.orElse(""),
            context);
    Service ended = withCron(job, cron);
    return Statuses.withStatus(
        ended,
        failure.isPresent() ? UpdateState.PAUSED : UpdateState.COMPLETED,
        summary(ended),
        context);
  }

  private static CronState archiveRun(
      Service job, CronState.Result result, String why, DecisionContext context) {
    CronState cron = job.cron().orElseThrow();
    return cron.run()
        .map(run ->
            cron.withRun(Optional.empty())
                .plus(new CronState.Past(run.due(), context.wallClock(), result, why)))
        .orElse(cron);
  }

  /**
   * Sets the status {@code completed}, so deploys do not wait. A forced run has no status, so its
   * client does wait.
   */
  public static Service refreshStatus(Service job, DecisionContext context) {
    return isAwaited(job)
        ? job.withoutUpdateStatus()
        : Statuses.withStatus(job, UpdateState.COMPLETED, summary(job), context);
  }

  public static boolean isAwaited(Service job) {
    return job.cron().flatMap(CronState::run).filter(CronState.Run::awaited).isPresent();
  }

  /** Describes the next run, and the current or last one. */
  static String summary(Service job) {
    CronState cron = job.cron().orElseThrow();
    Schedule schedule = schedule(job);
    return nextRunText(job)
        + cron.run()
            .map(run ->
                FrozenText.RUN.text(schedule.show(run.due()) + " is" + FrozenText.UNDER_WAY.text()))
            .or(() -> cron.last().map(past -> past.text(schedule)))
            .map(text -> "; " + text)
            .orElse("");
  }

  public static String nextRunText(Service job) {
    Schedule schedule = schedule(job);
    return job.cron()
        .flatMap(CronState::next)
        .map(next -> FrozenText.NEXT_RUN.text(schedule.show(next)))
        .orElse(
            schedule.isManual()
                ? FrozenText.RUNS_ONLY.text("with \"docker service update --force\"")
                : FrozenText.NO_NEXT_RUN.text(
                    "update the leader's Java, which does not know the zone " + schedule.zone()));
  }

  public static Schedule schedule(Service job) {
    return job.policies().cron().orElseThrow();
  }

  /** Empty if the job is not verified. */
  public static Optional<Schedule> verifySchedule(Service job) {
    return Labels.verifySchedule(TaskFactory.effective(job).spec());
  }

  public static Service withCron(Service job, CronState cron) {
    return job.withPolicyState(policy -> policy.withCron(Optional.of(cron)));
  }
}

package dev.waggle.manager.core.deciders.write;

import dev.waggle.manager.core.deciders.orchestrator.JobProgress;
import dev.waggle.manager.core.state.ClusterState;
import dev.waggle.manager.core.state.Draft;
import dev.waggle.manager.core.state.decision.DecisionContext;
import dev.waggle.manager.core.state.decision.Stamps;
import dev.waggle.manager.core.state.slot.Place;
import dev.waggle.model.object.Service;
import dev.waggle.model.object.service.CronState;
import dev.waggle.model.object.service.JobIteration;
import dev.waggle.model.object.service.JobStatus;
import dev.waggle.model.object.service.UpdateState;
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
  static Service written(
      ClusterState state, Service before, Service job, boolean forced, DecisionContext context) {
    Schedule schedule = schedule(job);
    CronState cron = job.cron().orElseGet(() -> first(state, job, context));
    if (before.policies().cron().filter(schedule::hasSameInstants).isEmpty()) {
      cron = fromNow(cron, schedule, context);
    }
    Service written =
        with(
            job.withJobStatus(
                job.jobStatus().orElse(new JobStatus(new JobIteration(0), Optional.empty()))),
            cron.withRun(cron.run().map(run -> run.withAwaited(false))));
    return forced
        ? begun(state, written, context.wallClock(), true, context)
        : shown(written, context);
  }

  private static CronState first(ClusterState state, Service job, DecisionContext context) {
    Optional<CronState.Run> run =
        job.jobStatus()
            .flatMap(JobStatus::lastExecution)
            .filter(any -> !JobProgress.of(state, job, context.clusterMillis()).isOver())
            .map(since -> run(state, job, since, false));
    return new CronState(context.wallClock(), Optional.empty(), run, List.of(), Optional.empty());
  }

  private static CronState.Run run(ClusterState state, Service job, Instant due, boolean forced) {
    return new CronState.Run(
        due, forced, Place.isOnNodes(job) ? JobProgress.openNodes(state, job) : List.of(), false);
  }

  /** Skips all runs up to now after a restore: the original swarm may have executed them. */
  public static void restored(Draft draft, DecisionContext context) {
    for (Service job : draft.state().servicesWithPolicies()) {
      job.cron()
          .ifPresent(
              cron -> {
                CronState sealed =
                    cron.withRun(cron.run().map(run -> run.withRestored(true).withAwaited(false)));
                draft.put(shown(with(job, fromNow(sealed, schedule(job), context)), context));
                draft.state().tasksOf(job.id()).stream()
                    .filter(task -> task.state().isBefore(TaskState.RUNNING))
                    .forEach(task -> draft.put(Stamps.desired(task, TaskState.SHUTDOWN, context)));
              });
    }
  }

  private static CronState fromNow(CronState cron, Schedule schedule, DecisionContext context) {
    return countedTo(
        cron, schedule, Collections.max(List.of(cron.countedTo(), context.wallClock())));
  }

  public static CronState countedTo(CronState cron, Schedule schedule, Instant instant) {
    return cron.withCountedTo(instant).withNext(schedule.after(instant).findFirst());
  }

  /** Starts the job's next run, replacing any run in progress. */
  public static Service begun(
      ClusterState state, Service job, Instant due, boolean forced, DecisionContext context) {
    CronState cron = closed(job, CronState.Result.REPLACED, "the next run began", context);
    return shown(
        Holds.ofRun(
            with(job, cron.withRun(Optional.of(run(state, job, due, forced))))
                .inNextRun(context.wallClock()),
            context),
        context);
  }

  public static Service ended(Service job, Optional<String> failure, DecisionContext context) {
    CronState cron =
        closed(
            job,
            failure.isPresent() ? CronState.Result.FAILED : CronState.Result.COMPLETED,
            failure.orElse(""),
            context);
    Service ended = with(job, cron);
    return Statuses.withStatus(
        ended,
        failure.isPresent() ? UpdateState.PAUSED : UpdateState.COMPLETED,
        summary(ended),
        context);
  }

  private static CronState closed(
      Service job, CronState.Result result, String why, DecisionContext context) {
    CronState cron = job.cron().orElseThrow();
    return cron.run()
        .map(
            run ->
                cron.withRun(Optional.empty())
                    .plus(new CronState.Past(run.due(), context.wallClock(), result, why)))
        .orElse(cron);
  }

  /**
   * Sets the status {@code completed}, so deploys do not wait. A forced run has no status, so its
   * client does wait.
   */
  public static Service shown(Service job, DecisionContext context) {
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
    return next(job)
        + cron.run()
            .map(run -> "the run of " + schedule.show(run.due()) + " is under way")
            .or(() -> cron.last().map(past -> past.text(schedule)))
            .map(text -> "; " + text)
            .orElse("");
  }

  public static String next(Service job) {
    Schedule schedule = schedule(job);
    return job.cron()
        .flatMap(CronState::next)
        .map(next -> "next run " + schedule.show(next))
        .orElse(
            schedule.isManual()
                ? "runs only with \"docker service update --force\""
                : "no next run: update the leader's Java, which does not know the zone "
                    + schedule.zone());
  }

  public static Schedule schedule(Service job) {
    return job.policies().cron().orElseThrow();
  }

  public static Service with(Service job, CronState cron) {
    return job.withPolicyState(kept -> kept.withCron(Optional.of(cron)));
  }
}

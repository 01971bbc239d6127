package dev.waggle.manager.core.deciders.policy;

import dev.waggle.manager.core.deciders.orchestrator.JobProgress;
import dev.waggle.manager.core.deciders.restart.AffectedServices;
import dev.waggle.manager.core.deciders.update.UpdateFailure;
import dev.waggle.manager.core.rules.write.CronRuns;
import dev.waggle.manager.core.state.ClusterState;
import dev.waggle.manager.core.state.Draft;
import dev.waggle.manager.core.state.decision.Decider;
import dev.waggle.manager.core.state.decision.DecisionContext;
import dev.waggle.model.id.ServiceId;
import dev.waggle.model.meta.FrozenText;
import dev.waggle.model.meta.Words;
import dev.waggle.model.object.Service;
import dev.waggle.model.object.service.CronState;
import dev.waggle.model.policy.Label;
import dev.waggle.model.policy.Schedule;
import java.time.Duration;
import java.time.Instant;
import java.util.Collections;
import java.util.List;
import java.util.Optional;
import java.util.Set;

/**
 * Starts and ends the runs of cron jobs. Only it and {@code Verifier} read the wall clock. The log
 * entry that starts or skips a run stores its scheduled time, so no leader repeats it.
 */
public final class CronClock implements Decider {
  /** The longest wait between checks, because the wall clock may jump at any time. */
  private static final Duration MAX_WAIT = Duration.ofMinutes(1);

  private static final Duration MAX_SKEW = Duration.ofHours(1);
  private static final int MAX_MISSED_COUNT = 1_000;

  private final boolean startsRuns;
  private long nextMillis = Long.MAX_VALUE;

  /**
   * @param startsRuns whether to start runs; false in a forecast, which would otherwise never end
   */
  public CronClock(boolean startsRuns) {
    this.startsRuns = startsRuns;
  }

  public boolean startsRuns() {
    return startsRuns;
  }

  @Override
  public void decide(Draft draft, DecisionContext context) {
    nextMillis = Long.MAX_VALUE;
    List<Service> jobs =
        draft.state().servicesWithPolicies().stream()
            .filter(job -> job.cron().isPresent())
            .toList();
    Set<ServiceId> changed = jobs.isEmpty() ? Set.of() : AffectedServices.of(draft);
    for (Service stored : jobs) {
      Service job =
          changed.contains(stored.id()) ? endRunIfOver(draft.state(), stored, context) : stored;
      Service next = startsRuns ? advanceSchedule(draft.state(), job, context) : job;
      if (!next.equals(stored)) {
        draft.byPolicy(Label.CRON, () -> draft.put(next));
      }
      if (startsRuns) {
        next.cron().flatMap(CronState::next).ifPresent(due -> wakeAt(due, context));
      }
    }
  }

  private void wakeAt(Instant due, DecisionContext context) {
    long remaining = Duration.between(context.wallClock(), due).toMillis() + 1;
    nextMillis =
        Math.min(nextMillis, context.clusterMillis() + Math.min(remaining, MAX_WAIT.toMillis()));
  }

  @Override
  public long nextMillis() {
    return nextMillis;
  }

  private static Service endRunIfOver(ClusterState state, Service job, DecisionContext context) {
    CronState.Run run = job.cron().flatMap(CronState::run).orElse(null);
    JobProgress progress = JobProgress.of(state, job, context.clusterMillis());
    if (run == null || !progress.isOver()) {
      // Restore the status if replacing a secret has cleared it.
      return job.updateStatus().isPresent() ? job : CronRuns.refreshStatus(job, context);
    }
    Optional<String> failure = progress.failed().map(task -> UpdateFailure.ofRun(state, task));
    if (failure.isEmpty() && progress.lacksCompletions(job)) {
      failure = Optional.of("no node could run it");
    }
    return CronRuns.endRun(
        job,
        failure.map(
            why -> run.restored() ? "the swarm was restored before its end was known" : why),
        context);
  }

  private static Service advanceSchedule(ClusterState state, Service job, DecisionContext context) {
    CronState cron = job.cron().orElseThrow();
    Schedule schedule = CronRuns.schedule(job);
    Instant now = context.wallClock();
    if (cron.countedTo().isAfter(now.plus(MAX_SKEW))) {
      return CronRuns.refreshStatus(
          CronRuns.withCron(
              job, CronRuns.advanceTo(cron, schedule, now).withClockWasWrongAt(Optional.of(now))),
          context);
    }
    Optional<Instant> first = cron.next().or(() -> schedule.after(cron.countedTo()).findFirst());
    if (first.filter(due -> !due.isAfter(now)).isEmpty()) {
      return first.equals(cron.next())
          ? job
          : CronRuns.refreshStatus(CronRuns.withCron(job, cron.withNext(first)), context);
    }
    return startDueRun(state, job, context);
  }

  /** Fails a run that cannot start, so that it does not block later runs. */
  private static Service withoutStuckRun(ClusterState state, Service job, DecisionContext context) {
    return CronRuns.stuckTasks(state, job).stream()
        .findFirst()
        .map(task ->
            CronRuns.endRun(job, Optional.of(UpdateFailure.ofUnstarted(state, task)), context))
        .orElse(job);
  }

  /** Handles the overdue scheduled times. Only the newest runs, unless it is too late. */
  private static Service startDueRun(ClusterState state, Service stored, DecisionContext context) {
    Instant countedTo = stored.cron().orElseThrow().countedTo();
    Schedule schedule = CronRuns.schedule(stored);
    Instant now = context.wallClock();
    Optional<Instant> due =
        schedule
            .after(Collections.max(List.of(countedTo, now.minus(schedule.late()))))
            .takeWhile(instant -> !instant.isAfter(now))
            .reduce((_, newer) -> newer);
    Service job = due.isPresent() ? withoutStuckRun(state, stored, context) : stored;
    CronState cron =
        CronRuns.advanceTo(
            recordMissed(job.cron().orElseThrow(), schedule, due.orElse(now), now),
            schedule,
            due.orElse(now));
    if (due.isPresent() && (cron.run().isEmpty() || schedule.replaces())) {
      return CronRuns.startRun(state, CronRuns.withCron(job, cron), due.get(), false, context);
    }
    if (due.isPresent()) {
      cron =
          cron.plus(
              new CronState.Past(
                  due.get(),
                  now,
                  CronState.Result.SKIPPED,
                  "the last run was still" + FrozenText.UNDER_WAY.text()));
    }
    return CronRuns.refreshStatus(CronRuns.withCron(job, cron), context);
  }

  /** Records all scheduled times before {@code end} as missed, in a single entry. */
  private static CronState recordMissed(
      CronState cron, Schedule schedule, Instant end, Instant now) {
    List<Instant> missed =
        schedule.after(cron.countedTo()).takeWhile(end::isAfter).limit(MAX_MISSED_COUNT).toList();
    String count =
        (missed.size() == MAX_MISSED_COUNT ? "at least " : "") + Words.count(missed.size(), "run");
    return missed.isEmpty()
        ? cron
        : cron.plus(
            new CronState.Past(
                missed.getFirst(),
                now,
                CronState.Result.MISSED,
                "the swarm had no leader or its clock jumped, for " + count));
  }
}

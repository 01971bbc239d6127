package dev.waggle.manager.core.deciders.oneoff;

import dev.waggle.manager.core.deciders.data.MovingData;
import dev.waggle.manager.core.deciders.orchestrator.JobProgress;
import dev.waggle.manager.core.deciders.orchestrator.TaskFactory;
import dev.waggle.manager.core.deciders.restart.RestartRule;
import dev.waggle.manager.core.deciders.update.UpdateFailure;
import dev.waggle.manager.core.rules.write.Cause;
import dev.waggle.manager.core.rules.write.CronRuns;
import dev.waggle.manager.core.rules.write.PolicyRules;
import dev.waggle.manager.core.rules.write.SpecWrite;
import dev.waggle.manager.core.state.ClusterState;
import dev.waggle.manager.core.state.Draft;
import dev.waggle.manager.core.state.decision.Decider;
import dev.waggle.manager.core.state.decision.DecisionContext;
import dev.waggle.manager.core.state.decision.RejectedException;
import dev.waggle.model.object.Service;
import dev.waggle.model.object.service.CronState;
import dev.waggle.model.object.service.Verification;
import dev.waggle.model.policy.Label;
import dev.waggle.model.policy.OneOff;
import dev.waggle.model.policy.Schedule;
import dev.waggle.model.policy.Stopped;
import dev.waggle.model.spec.service.ServiceSpec;
import dev.waggle.model.validation.SpecNormalizer;
import java.time.Duration;
import java.time.Instant;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.TreeMap;

/**
 * Runs cron jobs with the argument {@code verify}, on their second schedule. That is a detached
 * one-off run, so the job's own runs and deploys never wait for it. A run that the swarm interrupts
 * is no verdict, and is repeated.
 */
public final class Verifier implements Decider {
  private static final long MINUTE_MILLIS = 60_000;
  private static final Duration MAX_SKEW = Duration.ofHours(1);

  private long nextMillis = Long.MAX_VALUE;

  @Override
  public void decide(Draft draft, DecisionContext context) {
    nextMillis = Long.MAX_VALUE;
    for (Service job : draft.state().servicesWithPolicies()) {
      job.cron().ifPresent(cron -> check(draft, context, job, cron));
    }
  }

  @Override
  public long nextMillis() {
    return nextMillis;
  }

  private void check(Draft draft, DecisionContext context, Service job, CronState cron) {
    Instant now = context.wallClock();
    Optional<Verification> next =
        CronRuns.verifySchedule(job)
            .flatMap(
                times -> known(cron, now).map(known -> advance(draft, context, job, times, known)));
    if (!next.equals(cron.verification())) {
      draft.byPolicy(
          Label.CRON_VERIFY, () -> draft.put(CronRuns.withCron(job, cron.withVerification(next))));
    }
    if (next.isEmpty()) {
      runOf(draft.state(), job).ifPresent(draft::remove);
    } else {
      // Every scheduled time is a full minute, and the wall clock may jump.
      nextMillis = context.clusterMillis() + MINUTE_MILLIS - now.toEpochMilli() % MINUTE_MILLIS;
    }
  }

  /** Empty before the job's first success, because there is nothing to verify. */
  private static Optional<Verification> known(CronState cron, Instant now) {
    return cron.verification()
        .map(own -> own.countedTo().isAfter(now.plus(MAX_SKEW)) ? own.withCountedTo(now) : own)
        .or(() -> cron.lastEnd(CronState.Result.COMPLETED).map(_ -> Verification.from(now)));
  }

  private static Verification advance(
      Draft draft, DecisionContext context, Service job, Schedule schedule, Verification known) {
    Instant now = context.wallClock();
    boolean yields = Stopped.is(job.spec()) || !MovingData.all(draft.state()).isEmpty();
    boolean starts =
        !yields && schedule.after(known.countedTo()).limit(1).anyMatch(due -> !due.isAfter(now));
    Service run = runOf(draft.state(), job).orElse(null);
    if (run == null) {
      // A name is free once its removal is committed.
      return starts && runOf(draft.base(), job).isEmpty()
          ? start(draft, context, job, known)
          : known;
    }
    JobProgress progress = JobProgress.of(draft.state(), run, context.clusterMillis());
    Optional<String> failure = failure(draft.state(), run, progress, now.minus(schedule.late()));
    if (failure.isPresent() && !run.isRunClosed()) {
      draft.put(PolicyRules.closeRun(draft, run, context));
      return known.failed(now, failure.get());
    }
    // ManualRuns has closed a run that succeeded.
    if (run.isRunClosed() ? starts : yields || progress.isOver()) {
      draft.remove(run);
    }
    return known;
  }

  private static Optional<Service> runOf(ClusterState state, Service job) {
    return state.serviceNamed(job.verifierName()).filter(Service::isVerifier);
  }

  private static Optional<String> failure(
      ClusterState state, Service run, JobProgress progress, Instant lateIfBefore) {
    return run.runFailure()
        .or(() ->
            progress
                .failed()
                .filter(RestartRule::hasEndedByItself)
                .map(task -> UpdateFailure.ofRun(state, task)))
        .or(() ->
            JobProgress.remaining(state, run).stream()
                .filter(task ->
                    JobProgress.cannotStart(task) && task.createdAt().isBefore(lateIfBefore))
                .findFirst()
                .map(task -> UpdateFailure.ofUnstarted(state, task)));
  }

  private static Verification start(
      Draft draft, DecisionContext context, Service job, Verification known) {
    try {
      if (draft.state().serviceNamed(job.verifierName()).isPresent()) {
        throw RejectedException.conflict("remove the service " + job.verifierName());
      }
      ServiceSpec spec = specOfRun(draft.state(), TaskFactory.effective(job));
      SpecWrite.ofNew(Cause.CREATE, draft, context, spec, job.bookkeeping().registryAuth())
          .store()
          .orThrow();
      return known;
    } catch (RejectedException refused) {
      return known.failed(
          context.wallClock(), "it could not start: " + refused.rejection().reason());
    }
  }

  private static ServiceSpec specOfRun(ClusterState state, Service job) {
    ServiceSpec spec =
        OneOffSpec.detached(state, job, job.verifierName(), List.of(Verification.COMMAND));
    Map<String, String> labels = new TreeMap<>(spec.labelsOrEmpty());
    labels.put(OneOff.SCHEDULED, "true");
    labels.compute(Label.TIMEOUT.key(), (key, _) -> job.spec().labelsOrEmpty().get(key));
    return SpecNormalizer.service(spec.withLabels(labels), () -> "");
  }
}

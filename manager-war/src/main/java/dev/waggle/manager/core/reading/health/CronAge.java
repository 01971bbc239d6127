package dev.waggle.manager.core.reading.health;

import dev.waggle.manager.core.rules.write.CronRuns;
import dev.waggle.manager.core.state.ClusterState;
import dev.waggle.model.object.Service;
import dev.waggle.model.object.service.CronState;
import dev.waggle.model.policy.Labels;
import dev.waggle.model.policy.Stopped;
import java.time.Instant;
import java.util.Optional;

/** When a cron job's last success becomes too old. Why the job does not run plays no part. */
public record CronAge(ClusterState state, Service job) {
  /** Empty for a job that has never had a schedule, and while its whole stack is stopped. */
  public Optional<Instant> overdueAt() {
    if (isStackStopped()) {
      return Optional.empty();
    }
    return Labels.policies(Stopped.start(job.spec()))
        .cron()
        .filter(schedule -> !schedule.isManual())
        .or(() -> job.cron().flatMap(CronState::suspended))
        .flatMap(schedule -> schedule.overdueAt(lastSuccess().orElse(job.createdAt())));
  }

  public Optional<Instant> verificationOverdueAt() {
    if (isStackStopped()) {
      return Optional.empty();
    }
    return job.verification()
        .map(known -> known.lastSuccess().orElse(known.since()))
        .flatMap(since -> CronRuns.verifySchedule(job).flatMap(times -> times.overdueAt(since)));
  }

  public Optional<Instant> lastSuccess() {
    return job.cron().flatMap(cron -> cron.lastEnd(CronState.Result.COMPLETED));
  }

  /** A stop does not mark a job that is complete, or a service without replicas. */
  public boolean isStackStopped() {
    return Stopped.is(job.spec())
        && job.stack().stream()
            .flatMap(stack -> state.servicesOfStack(stack).stream())
            .allMatch(other ->
                Stopped.is(other.spec())
                    || other.isUnscheduledJob()
                    || other.spec().isScaledToZero());
  }
}

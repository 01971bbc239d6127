package dev.waggle.manager.core.reading.console;

import dev.waggle.manager.core.reading.health.CronAge;
import dev.waggle.manager.core.reading.health.Frame;
import dev.waggle.manager.core.reading.health.ServiceHealth;
import dev.waggle.manager.core.reading.health.SwarmHealth;
import dev.waggle.manager.core.rules.diagnosis.Health;
import dev.waggle.manager.core.rules.write.CronRuns;
import dev.waggle.model.object.service.CronState;
import dev.waggle.model.object.service.Verification;
import java.time.Instant;
import java.util.Comparator;
import java.util.List;
import java.util.Optional;

/**
 * The cron jobs, such as backups, the worst first. A view of the past has none, because the history
 * lacks their runs.
 *
 * @param swarmBackup when {@code waggle backup} last wrote the swarm's own state
 */
public record JobsView(
    long index, Frame frame, Optional<Instant> swarmBackup, Window window, List<Row> rows)
    implements ViewAnswer {
  /**
   * One cron job.
   *
   * @param lastFailure among its last ten runs
   * @param lastFailureDue when that run was due
   * @param overdue when the last success becomes too old
   */
  public record Row(
      String id,
      String name,
      Health health,
      boolean running,
      Optional<Instant> lastSuccess,
      Optional<Instant> lastFailure,
      Optional<Instant> lastFailureDue,
      Optional<Instant> nextRun,
      Optional<Instant> overdue,
      Optional<Verified> verified) {}

  /** The verifications of a job that has them. */
  public record Verified(
      Optional<Instant> lastSuccess,
      boolean failed,
      Optional<Instant> failedAt,
      Optional<Instant> overdue) {}

  static JobsView of(SwarmHealth swarmHealth, ViewQuery query) {
    boolean isPresent = swarmHealth.facts().managers().isPresent();
    Window.Page<ServiceHealth> page =
        Window.paginate(
            query,
            swarmHealth.services().stream()
                .filter(job -> isPresent && job.service().cron().isPresent())
                .toList(),
            job ->
                query.matchesHealth(job.health())
                    && query.matchesStack(job.stack())
                    && query.matchesText(job.service().key(), job.name()),
            query.sort().equals("name")
                ? Comparator.comparing(ServiceHealth::name)
                : Comparator.comparing(ServiceHealth::health));
    return new JobsView(
        swarmHealth.index(),
        swarmHealth.frame(),
        swarmHealth
            .state()
            .cluster()
            .map(cluster -> cluster.bookkeeping().lastBackup())
            .filter(at -> isPresent && at.isAfter(Instant.EPOCH)),
        page.window(),
        page.rows(job -> row(job, new CronAge(swarmHealth.state(), job.service()))));
  }

  private static Row row(ServiceHealth job, CronAge age) {
    CronState cron = job.service().cron().orElseThrow();
    return new Row(
        job.service().key(),
        job.name(),
        job.health(),
        cron.run().isPresent(),
        age.lastSuccess(),
        cron.lastEnd(CronState.Result.FAILED),
        cron.last(CronState.Result.FAILED).map(CronState.Past::due),
        cron.next(),
        age.overdueAt(),
        CronRuns.verifySchedule(job.service())
            .map(_ ->
                new Verified(
                    cron.verification().flatMap(Verification::lastSuccess),
                    job.service().failedVerification().isPresent(),
                    job.service().failedVerification().map(Verification.Failure::at),
                    age.verificationOverdueAt())));
  }
}

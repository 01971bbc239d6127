package dev.waggle.manager.core.reading.monitor;

import static dev.waggle.manager.core.reading.monitor.Metric.gauge;

import dev.waggle.manager.core.reading.health.CronAge;
import dev.waggle.manager.core.reading.monitor.Metric.Sample;
import dev.waggle.manager.core.state.ClusterState;
import dev.waggle.model.object.service.Verification;
import java.time.Instant;
import java.util.Comparator;
import java.util.List;
import java.util.Optional;
import java.util.function.Function;

/** The successes of cron jobs. Unlike the other metrics, these include a job that is stopped. */
final class CronMetrics {
  private CronMetrics() {}

  static List<Metric> of(ClusterState state) {
    List<CronAge> jobs =
        state.servicesWithPolicies().stream()
            .filter(job -> job.cron().isPresent())
            .map(job -> new CronAge(state, job))
            .filter(age -> !age.isStackStopped())
            .sorted(Comparator.comparing(age -> age.overdueAt().orElse(Instant.MAX)))
            .limit(SwarmMetrics.MAX_SERVICES)
            .toList();
    List<CronAge> verified =
        jobs.stream().filter(age -> age.job().verification().isPresent()).toList();
    return List.of(
        gauge(
            "waggle_job_last_success_timestamp_seconds",
            "When a run of the cron job last completed; 0 if none is known.",
            times(jobs, CronAge::lastSuccess)),
        gauge(
            "waggle_job_overdue_timestamp_seconds",
            "When the cron job's next success is overdue; 0 if it runs only by hand.",
            times(jobs, CronAge::overdueAt)),
        gauge(
            "waggle_job_verification_overdue_timestamp_seconds",
            "When the job's next good verification is overdue; 0 if none is expected.",
            times(verified, CronAge::verificationOverdueAt)),
        gauge(
            "waggle_job_verification_failed_timestamp_seconds",
            "When the job's last verification failed; 0 once one succeeds.",
            times(verified, age -> age.job().failedVerification().map(Verification.Failure::at))));
  }

  private static List<Sample> times(List<CronAge> jobs, Function<CronAge, Optional<Instant>> time) {
    return jobs.stream()
        .map(age ->
            Sample.of(
                "service",
                age.job().name(),
                (double) time.apply(age).orElse(Instant.EPOCH).getEpochSecond()))
        .toList();
  }
}

package dev.waggle.sim.check;

import dev.waggle.manager.core.deciders.orchestrator.JobProgress;
import dev.waggle.manager.core.state.ClusterState;
import dev.waggle.model.id.ServiceId;
import dev.waggle.model.object.Service;
import dev.waggle.model.object.Task;
import dev.waggle.model.object.service.CronState;
import dev.waggle.model.object.service.JobStatus;
import dev.waggle.sim.check.PolicyChecks.Situation;
import dev.waggle.sim.manager.SimManager;
import dev.waggle.sim.world.Operator;
import dev.waggle.sim.world.Simulation;
import java.time.Instant;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;

/** Checks that each due time of an "every N minutes" job is run once or skipped, in time. */
final class CronChecks implements PolicyCheck {
  /** A leader notices within this time that its clock was set. */
  private static final long NOTICED_WITHIN = 62_000;

  private final Simulation world;
  private final Set<Situation> reached;
  private final Map<ServiceId, Set<Instant>> begun = new HashMap<>();

  /** Instants up to this one have run, were skipped, or are older than the schedule. */
  private final Map<ServiceId, Instant> settled = new HashMap<>();

  /** Each job's iteration in the backup. The lost swarm may have finished that run. */
  private final Map<ServiceId, Long> restored = new HashMap<>();

  CronChecks(Simulation world, Set<Situation> reached) {
    this.world = world;
    this.reached = reached;
  }

  private static String schedule(Service job) {
    return Step.label(job, "cron");
  }

  /** Returns the schedule's latest due time that is not after {@code now}. */
  private static Optional<Instant> newest(Service job, Instant now) {
    return Optional.of(schedule(job))
        .filter(text -> text.startsWith("*/"))
        .map(text -> 60 * Long.parseLong(text.substring(2, text.indexOf(' '))))
        .map(period -> Instant.ofEpochSecond(now.getEpochSecond() / period * period));
  }

  @Override
  public void applied(Step step) {
    step.put(Service.class).stream()
        .filter(job -> !schedule(job).isEmpty())
        .forEach(job -> changed(step, job));
    for (Task task : step.created()) {
      Service job = step.serviceOf(task).orElseThrow();
      if (!schedule(job).isEmpty()) {
        require(job.cron().flatMap(CronState::run).isPresent(), job, "gets a task between runs");
        require(
            Operator.iteration(job) > restored.getOrDefault(job.id(), 0L),
            job,
            "repeats a run of the backup");
      }
    }
  }

  private void changed(Step step, Service job) {
    Optional<Service> before = step.before().services().get(job.id());
    if (before.filter(old -> schedule(old).equals(schedule(job))).isEmpty()) {
      settle(job, job.updatedAt());
    }
    long runs = Operator.iteration(job) - before.map(Operator::iteration).orElse(0L);
    boolean forced =
        runs > 0
            && before
                .filter(old ->
                    force(old) < force(job) && !old.previousSpec().equals(Optional.of(job.spec())))
                .isPresent();
    if (forced) {
      reached.add(Situation.RUN_FORCED);
    }
    if (runs > (forced ? 1 : 0)) {
      begins(step, job);
    }
    List<CronState.Past> known =
        before.flatMap(Service::cron).map(CronState::past).orElse(List.of());
    for (CronState.Past past : job.cron().orElseThrow().past()) {
      if (past.result() == CronState.Result.SKIPPED && !known.contains(past)) {
        require(
            skips(job)
                && (forced || before.flatMap(Service::cron).flatMap(CronState::run).isPresent()),
            job,
            "skips a run without a reason");
        settle(job, past.due());
        reached.add(Situation.RUN_SKIPPED);
      }
    }
  }

  private void begins(Step step, Service job) {
    Instant due =
        newest(job, job.jobStatus().flatMap(JobStatus::lastExecution).orElseThrow())
            .orElse(Instant.MIN);
    require(
        begun.computeIfAbsent(job.id(), _ -> new HashSet<>()).add(due),
        job,
        "runs twice for " + due);
    require(due.isAfter(settled.getOrDefault(job.id(), due)), job, "runs though nothing is due");
    boolean overlaps =
        step.before().tasksOf(job.id()).stream()
            .filter(Invariants::wanted)
            // A run ends without the tasks that cannot start.
            .filter(task -> !JobProgress.cannotStart(task))
            .flatMap(task -> step.after().tasks().get(task.id()).stream())
            .anyMatch(task -> !task.state().isTerminal());
    require(!(overlaps && skips(job)), job, "begins a run before the last has ended");
    settle(job, due);
    reached.add(Situation.RUN_BEGUN);
  }

  private static boolean skips(Service job) {
    return !Step.label(job, "cron.overlap").equals("replace");
  }

  private static long force(Service job) {
    return job.spec().taskTemplateOrEmpty().forceUpdateOrZero();
  }

  private void settle(Service job, Instant instant) {
    settled.merge(job.id(), instant, (one, other) -> one.isAfter(other) ? one : other);
  }

  @Override
  public void poll(SimManager leader) {
    if (leader.host().clockSetAgo() > NOTICED_WITHIN + REACTS_WITHIN) {
      for (Service job : leader.state().services()) {
        newest(job, leader.host().wallClock().minusMillis(REACTS_WITHIN))
            .ifPresent(due ->
                require(
                    !due.isAfter(settled.getOrDefault(job.id(), due)),
                    job,
                    "neither runs nor skips " + due));
      }
    }
  }

  /** Forgets runs ahead of the new leader's clock, since the restored swarm cannot know them. */
  @Override
  public void restored(ClusterState state, Instant now) {
    begun.values().forEach(instants -> instants.removeIf(now::isBefore));
    for (Service job : state.services()) {
      job.cron()
          .ifPresent(cron -> {
            settled.put(job.id(), cron.countedTo());
            restored.put(job.id(), Operator.iteration(job));
          });
    }
  }

  private void require(boolean holds, Service job, String what) {
    world.invariants().require(holds, () -> job.name() + " " + what + ": " + job.cron());
  }
}

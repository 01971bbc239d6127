package dev.waggle.manager.core.deciders.policy;

import dev.waggle.manager.core.rules.write.CronRuns;
import dev.waggle.manager.core.state.ClusterState;
import dev.waggle.manager.core.state.Draft;
import dev.waggle.manager.core.state.decision.Decider;
import dev.waggle.manager.core.state.decision.DecisionContext;
import dev.waggle.model.id.ServiceId;
import dev.waggle.model.object.Service;
import dev.waggle.model.object.service.CronState;
import dev.waggle.model.object.service.Verification;
import dev.waggle.model.policy.Label;
import dev.waggle.model.policy.OneOff;
import dev.waggle.model.task.TaskState;
import java.time.Instant;
import java.util.Map;
import java.util.Optional;

/**
 * Counts a one-off run of a cron job's own command as a run of that job, if it has succeeded. A
 * failure does not count: its client shows it, and may remove the run before the leader knows.
 * Likewise it counts each verification that has succeeded.
 */
public final class ManualRuns implements Decider {
  @Override
  public void decide(Draft draft, DecisionContext context) {
    for (ServiceId id : draft.dirtyServices()) {
      ClusterState state = draft.state();
      Service run = state.services().get(id).filter(Service::isOneOff).orElse(null);
      if (run == null || run.isRunClosed() || !hasSucceeded(state, run)) {
        continue;
      }
      jobOf(state, run, OneOff.RUN_OF).ifPresent(job -> count(draft, run, job, context));
      jobOf(state, run, OneOff.VERIFIES).ifPresent(job -> countVerified(draft, run, job, context));
    }
  }

  private static Optional<Service> jobOf(ClusterState state, Service run, String label) {
    Map<String, String> labels = run.spec().labelsOrEmpty();
    return state
        .serviceNamed(labels.getOrDefault(OneOff.SERVICE, ""))
        .filter(job -> job.key().equals(labels.get(label)) && job.cron().isPresent());
  }

  /** A command that the swarm has stopped may exit with 0, although its work is not done. */
  private static boolean hasSucceeded(ClusterState state, Service run) {
    return state
        .streamTasksOf(run.id())
        .anyMatch(task ->
            task.state() == TaskState.COMPLETE && task.desiredState() == TaskState.COMPLETE);
  }

  private static void count(Draft draft, Service run, Service job, DecisionContext context) {
    CronState.Past success =
        new CronState.Past(
            run.createdAt(), context.wallClock(), CronState.Result.COMPLETED, "started by hand");
    Service counted = CronRuns.withCron(job, job.cron().orElseThrow().plus(success));
    draft.byPolicy(Label.CRON, () -> draft.put(CronRuns.refreshStatus(counted, context)));
    close(draft, run);
  }

  private static void countVerified(
      Draft draft, Service run, Service job, DecisionContext context) {
    Instant now = context.wallClock();
    Verification known = job.verification().orElse(Verification.from(now));
    CronState cron = job.cron().orElseThrow().withVerification(Optional.of(known.succeeded(now)));
    draft.byPolicy(Label.CRON_VERIFY, () -> draft.put(CronRuns.withCron(job, cron)));
    close(draft, run);
  }

  /** A detached run stays for a while. Closed, no leader counts it again. */
  private static void close(Draft draft, Service run) {
    draft.put(run.withPolicyState(policy -> policy.withRunClosed(true)));
  }
}

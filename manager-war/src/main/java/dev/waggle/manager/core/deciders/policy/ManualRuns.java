package dev.waggle.manager.core.deciders.policy;

import dev.waggle.manager.core.deciders.write.CronRuns;
import dev.waggle.manager.core.state.ClusterState;
import dev.waggle.manager.core.state.Draft;
import dev.waggle.manager.core.state.decision.Decider;
import dev.waggle.manager.core.state.decision.DecisionContext;
import dev.waggle.model.id.ServiceId;
import dev.waggle.model.object.Service;
import dev.waggle.model.object.service.CronState;
import dev.waggle.model.policy.Label;
import dev.waggle.model.policy.OneOff;
import dev.waggle.model.task.TaskState;

/**
 * Counts a one-off run of a cron job's own command as a run of that job, if it has succeeded. A
 * failure does not count: its client shows it, and may remove the run before the leader knows.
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
      String jobId = run.spec().labelsOrEmpty().get(OneOff.RUN_OF);
      state
          .serviceNamed(run.spec().labelsOrEmpty().getOrDefault(OneOff.SERVICE, ""))
          .filter(job -> job.key().equals(jobId) && job.cron().isPresent())
          .ifPresent(job -> count(draft, run, job, context));
    }
  }

  /** A command that the swarm has stopped may exit with 0, although its work is not done. */
  private static boolean hasSucceeded(ClusterState state, Service run) {
    return state
        .streamTasksOf(run.id())
        .anyMatch(
            task ->
                task.state() == TaskState.COMPLETE && task.desiredState() == TaskState.COMPLETE);
  }

  private static void count(Draft draft, Service run, Service job, DecisionContext context) {
    CronState.Past success =
        new CronState.Past(
            run.createdAt(), context.wallClock(), CronState.Result.COMPLETED, "started by hand");
    Service counted = CronRuns.withCron(job, job.cron().orElseThrow().plus(success));
    draft.byPolicy(Label.CRON, () -> draft.put(CronRuns.refreshStatus(counted, context)));
    // A detached run stays for a while. Closed, no leader counts it again.
    draft.put(run.withPolicyState(policy -> policy.withRunClosed(true)));
  }
}

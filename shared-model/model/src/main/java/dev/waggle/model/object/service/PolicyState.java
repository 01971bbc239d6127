package dev.waggle.model.object.service;

import dev.waggle.model.meta.Copies;
import dev.waggle.model.policy.Policies;
import io.soabase.recordbuilder.core.RecordBuilder;
import java.util.List;
import java.util.Optional;
import java.util.OptionalLong;

/**
 * A service's policies (cron, autoscaling and others, set by labels) and their progress. A service
 * stored by an older version has none, whatever its labels say.
 *
 * @param writtenOver the service's version just before its spec was last written
 * @param moves the rebalancer's finished moves, oldest first
 * @param runClosed its stack was rolled back, so the job gets no task until its next run
 * @param scaleSteps the autoscaler's steps, newest first
 * @param beyondMax whether the service has long needed more replicas than its autoscale maximum
 * @param runStartMillis the cluster time from which a job's timeout counts
 * @param runFailure why a job without a schedule has given up its run
 */
@RecordBuilder
public record PolicyState(
    Policies policies,
    long writtenOver,
    Optional<Hold> hold,
    Optional<CronState> cron,
    List<EndedMove> moves,
    boolean runClosed,
    List<ScaleStep> scaleSteps,
    boolean beyondMax,
    OptionalLong runStartMillis,
    Optional<String> runFailure)
    implements PolicyStateBuilder.With {
  public PolicyState {
    moves = Copies.of(moves);
    scaleSteps = Copies.of(scaleSteps);
  }

  public static PolicyState initial(long version) {
    return new PolicyState(
        Policies.NONE,
        version,
        Optional.empty(),
        Optional.empty(),
        List.of(),
        false,
        List.of(),
        false,
        OptionalLong.empty(),
        Optional.empty());
  }

  public PolicyState inNextRun() {
    return withRunClosed(false)
        .withRunStartMillis(OptionalLong.empty())
        .withRunFailure(Optional.empty());
  }
}

package dev.waggle.model.policy;

import dev.waggle.model.meta.Copies;
import io.soabase.recordbuilder.core.RecordBuilder;
import java.time.Duration;
import java.util.List;
import java.util.Optional;

/**
 * The policies from a service's labels. Stored, so that deciders parse no label.
 *
 * @param rebalance empty where the swarm's setting decides
 * @param dependsOn full service names, with the stack's prefix
 * @param pinned whether tasks stay with their local volumes
 * @param timeout how long a run of a job may take
 */
@RecordBuilder
public record Policies(
    Optional<Boolean> rebalance,
    List<String> dependsOn,
    Optional<Schedule> cron,
    boolean pinned,
    Optional<RunOptions> run,
    Optional<Autoscale> autoscale,
    Optional<VolumeRules> volumes,
    Optional<Duration> timeout)
    implements PoliciesBuilder.With {
  public static final int MAX_DEPENDENCIES = 20;
  public static final Policies NONE =
      new Policies(
          Optional.empty(),
          List.of(),
          Optional.empty(),
          false,
          Optional.empty(),
          Optional.empty(),
          Optional.empty(),
          Optional.empty());

  public Policies {
    dependsOn = Copies.of(dependsOn);
  }

  public VolumeRules volumeRules() {
    return volumes.orElse(VolumeRules.NONE);
  }

  public boolean isEmpty() {
    return equals(NONE);
  }
}

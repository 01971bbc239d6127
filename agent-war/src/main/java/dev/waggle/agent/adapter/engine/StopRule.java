package dev.waggle.agent.adapter.engine;

import dev.waggle.model.spec.container.ContainerSpec;
import dev.waggle.protocol.AssignedTask;
import java.time.Duration;
import java.util.Optional;

/**
 * How long a container may take to end by itself.
 *
 * @param grace in whole seconds; empty leaves it to the engine (10 s)
 * @param guessed whether nobody knows what the spec says: a container that does not hear the signal
 *     then gets no more than the engine's time
 */
public record StopRule(Optional<Duration> grace, boolean guessed) {
  /** What the engine does if nobody says anything. */
  public static final StopRule DEFAULT = new StopRule(Optional.empty());

  /**
   * For a container whose task nobody has any more. A database may need minutes; a container that
   * hangs at its end holds its ports as long.
   */
  public static final StopRule OF_UNKNOWN = new StopRule(Optional.of(Duration.ofMinutes(10)), true);

  public StopRule(Optional<Duration> grace) {
    this(grace, false);
  }

  public StopRule {
    grace = grace.map(g -> Duration.ofSeconds(Math.max(0, g.toSeconds())));
  }

  /** What the spec of a task says. */
  public static StopRule of(AssignedTask task) {
    return new StopRule(
        task.task().spec().flatMap(spec -> spec.containerOrEmpty().stopGracePeriod()));
  }

  public Duration graceOrDefault() {
    return grace.orElse(ContainerSpec.DEFAULT_STOP_GRACE_PERIOD);
  }

  /** The grace as an engine is told it. The most that it can be told is 68 years. */
  public Optional<Integer> seconds() {
    return grace.map(time -> (int) Math.min(Integer.MAX_VALUE, time.toSeconds()));
  }
}

package dev.waggle.model.policy;

import dev.waggle.model.meta.Words;
import dev.waggle.model.spec.service.ServiceSpec;
import dev.waggle.model.usage.Measure;
import dev.waggle.model.usage.Use;
import java.time.Duration;
import java.util.List;
import java.util.stream.Stream;

/**
 * The range of a service's replicas, and the use that a task should have.
 *
 * @param target unknown for what does not count
 * @param downAfter how long fewer tasks must have been enough
 */
public record Autoscale(long min, long max, Use target, Duration downAfter) {
  /** A service grows once its use is so many times its target. */
  public static final double TOLERANCE = 1.1;

  public long within(long replicas) {
    return Math.max(min, Math.min(max, replicas));
  }

  /** The spec with the count that a write leaves. A client can only stop and start the service. */
  public ServiceSpec written(ServiceSpec sent, long present) {
    return sent.replicas() == 0
        ? sent
        : sent.withReplicas(within(present == 0 ? sent.replicas() : present));
  }

  public List<Measure> measures() {
    return Stream.of(Measure.values()).filter(measure -> measure.of(target).isPresent()).toList();
  }

  public String range() {
    return min + "-" + max;
  }

  /** For a client that asks for another count. */
  public String whyItHas(String service, long replicas) {
    return "%s has %s, because it autoscales within %s: change the label %s, or scale it to 0 to stop it"
        .formatted(service, Words.count(replicas, "replica"), range(), Label.AUTOSCALE.key());
  }
}

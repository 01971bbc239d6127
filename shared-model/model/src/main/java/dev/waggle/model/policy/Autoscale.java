package dev.waggle.model.policy;

import dev.waggle.model.meta.Words;
import dev.waggle.model.spec.service.ServiceSpec;
import dev.waggle.model.usage.Measure;
import dev.waggle.model.usage.Use;
import java.time.Duration;
import java.util.List;
import java.util.stream.Stream;

/**
 * A service's autoscaling policy: the range of replicas, and the target usage per task.
 *
 * @param target CPU and memory per task; empty for a resource without a target
 * @param downAfter how long fewer tasks must have sufficed before the service scales down
 */
public record Autoscale(long min, long max, Use target, Duration downAfter) {
  /** A service scales up once its usage exceeds the target by this factor. */
  public static final double TOLERANCE = 1.1;

  public long clamp(long replicas) {
    return Math.max(min, Math.min(max, replicas));
  }

  /** Keeps the autoscaler's replica count in a client's spec, unless it scales to or from 0. */
  public ServiceSpec specToStore(ServiceSpec spec, long current) {
    return spec.replicas() == 0
        ? spec
        : spec.withReplicas(clamp(current == 0 ? spec.replicas() : current));
  }

  public List<Measure> measures() {
    return Stream.of(Measure.values()).filter(measure -> measure.of(target).isPresent()).toList();
  }

  public String range() {
    return min + "-" + max;
  }

  /** The explanation for a client that asks for another replica count. */
  public String explainReplicas(String service, long replicas) {
    return "%s has %s, because it autoscales within %s: change the label %s, or scale it to 0 to stop it"
        .formatted(service, Words.count(replicas, "replica"), range(), Label.AUTOSCALE.key());
  }
}

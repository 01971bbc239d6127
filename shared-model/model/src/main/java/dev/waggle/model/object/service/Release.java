package dev.waggle.model.object.service;

import dev.waggle.model.policy.Policies;
import dev.waggle.model.spec.service.ServiceSpec;
import java.util.Optional;

/**
 * An earlier spec of a service, with all that is needed to create its tasks.
 *
 * @param policies those that were in force: a pin can outlast its label
 */
public record Release(
    ServiceSpec spec, long specVersion, Optional<String> registryAuth, Policies policies) {
  public Release withReplicas(long replicas) {
    return new Release(spec.withReplicas(replicas), specVersion, registryAuth, policies);
  }

  @Override
  public String toString() {
    return "Release[" + specVersion + "]"; // without the credentials
  }
}

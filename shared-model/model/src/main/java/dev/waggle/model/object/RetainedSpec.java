package dev.waggle.model.object;

import dev.waggle.model.id.ServiceId;
import dev.waggle.model.meta.Copies;
import dev.waggle.model.meta.Version;
import dev.waggle.model.policy.Policies;
import dev.waggle.model.spec.network.EndpointSpec;
import dev.waggle.model.spec.service.TaskSpec;
import io.soabase.recordbuilder.core.RecordBuilder;
import java.util.Map;
import java.util.Optional;

/**
 * A version of a service's spec that tasks refer to; kept while one of them exists. Names, labels,
 * policies and credentials are those of that moment. Only a stack's deploy renews the credentials.
 */
@RecordBuilder
public record RetainedSpec(
    ServiceId serviceId,
    long specVersion,
    String serviceName,
    Map<String, String> serviceLabels,
    TaskSpec taskTemplate,
    Optional<EndpointSpec> endpoint,
    Optional<String> registryAuth,
    Optional<Policies> policies,
    Version version)
    implements StoredObject, RetainedSpecBuilder.With {
  public RetainedSpec {
    serviceLabels = Copies.of(serviceLabels);
  }

  public Policies policiesOrNone() {
    return policies.orElse(Policies.NONE);
  }

  @Override
  public String key() {
    return key(serviceId, specVersion);
  }

  public static String key(ServiceId serviceId, long specVersion) {
    return serviceId.value() + "." + specVersion;
  }

  @Override
  public String toString() {
    return "RetainedSpec[" + key() + ", serviceName=" + serviceName + ", version=" + version + "]";
  }
}

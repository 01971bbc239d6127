package dev.waggle.model.stack;

import dev.waggle.model.api.NetworkCreateRequest;
import dev.waggle.model.policy.RegistryPrefix;
import dev.waggle.model.spec.ConfigSpec;
import dev.waggle.model.spec.SecretSpec;
import dev.waggle.model.spec.service.ServiceSpec;
import io.soabase.recordbuilder.core.RecordBuilder;
import java.util.List;

/**
 * Docker's create bodies for a stack's own objects; what is {@code external} is not listed.
 * Services refer to networks, secrets and configs by name, without ids.
 */
@RecordBuilder
public record StackSpecs(
    List<ServiceSpec> services,
    List<NetworkCreateRequest> networks,
    List<SecretSpec> secrets,
    List<ConfigSpec> configs)
    implements StackSpecsBuilder.With {
  public StackSpecs {
    services = List.copyOf(services);
    networks = List.copyOf(networks);
    secrets = List.copyOf(secrets);
    configs = List.copyOf(configs);
  }

  /** Returns the hosts of the registries that these services pull from. */
  public static List<String> registriesOf(List<ServiceSpec> services) {
    return services.stream()
        .map(spec -> RegistryPrefix.hostOf(spec.imageOrEmpty()))
        .filter(host -> !host.isEmpty())
        .distinct()
        .sorted()
        .toList();
  }
}

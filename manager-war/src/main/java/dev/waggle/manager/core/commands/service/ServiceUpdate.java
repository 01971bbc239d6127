package dev.waggle.manager.core.commands.service;

import dev.waggle.manager.core.deciders.update.RegistryLogin;
import dev.waggle.model.object.Service;
import dev.waggle.model.spec.service.ServiceSpec;
import java.util.Optional;

/**
 * A request to change a service.
 *
 * @param version the version that the client read
 * @param spec the whole new spec
 * @param registryAuth credentials for pulling; without them those of {@code authFrom} stay
 */
public record ServiceUpdate(
    long version, ServiceSpec spec, Optional<String> registryAuth, AuthFrom authFrom) {

  /** Which stored registry credentials are used if the request has none. */
  public enum AuthFrom {
    SPEC,
    PREVIOUS_SPEC,

    /** Only credentials for the new image's registry. Docker's API has no such option. */
    SAME_REGISTRY;

    /** Returns the stored credentials to use with the new spec. */
    public Optional<String> of(Service service, ServiceSpec next) {
      return switch (this) {
        case SPEC -> RegistryLogin.forNext(service, next);
        case PREVIOUS_SPEC -> RegistryLogin.forPrevious(service);
        case SAME_REGISTRY -> RegistryLogin.forRegistryOf(service, next);
      };
    }
  }

  @Override
  public String toString() {
    return "ServiceUpdate[version=" + version + ", spec=" + spec.nameOrEmpty() + "]";
  }
}

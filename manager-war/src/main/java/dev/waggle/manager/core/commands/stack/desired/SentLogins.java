package dev.waggle.manager.core.commands.stack.desired;

import dev.waggle.manager.core.state.decision.RejectedException;
import dev.waggle.model.api.RegistryAuth;
import dev.waggle.model.policy.RegistryPrefix;
import dev.waggle.model.spec.service.ServiceSpec;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.TreeMap;

/** The registry logins of a deploy or rollback. They are stored only with the services. */
public final class SentLogins {

  private final Map<String, String> byHost = new TreeMap<>();

  private final Set<String> checkedServices;

  private SentLogins(Set<String> checkedServices) {
    this.checkedServices = checkedServices;
  }

  /**
   * @throws RejectedException if a login is malformed
   */
  public static SentLogins of(Optional<Map<String, String>> sent) {
    SentLogins logins = new SentLogins(Set.of());
    sent.orElse(Map.of())
        .forEach((server, login) -> {
          if (!RegistryAuth.isWellFormed(login)) {
            throw RejectedException.badParameter(
                "invalid RegistryAuth: write each login as in X-Registry-Auth, in 64 KB at most");
          }
          logins.byHost.put(RegistryPrefix.hostOfServer(server), login);
        });
    return logins;
  }

  public Optional<String> forImageOf(ServiceSpec spec) {
    return Optional.ofNullable(byHost.get(RegistryPrefix.hostOf(spec.imageOrEmpty())));
  }

  public SentLogins checkedFor(Set<String> services) {
    SentLogins checked = new SentLogins(services);
    checked.byHost.putAll(byHost);
    return checked;
  }

  /** Whether the registry has served the image with the logins that the service would get. */
  public boolean isCheckedFor(ServiceSpec spec) {
    return checkedServices.contains(spec.nameOrEmpty());
  }
}

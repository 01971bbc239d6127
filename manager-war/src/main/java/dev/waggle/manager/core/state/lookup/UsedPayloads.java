package dev.waggle.manager.core.state.lookup;

import dev.waggle.manager.core.state.ClusterState;
import dev.waggle.manager.core.state.Rejection;
import dev.waggle.model.id.ConfigId;
import dev.waggle.model.id.Ids;
import dev.waggle.model.id.SecretId;
import dev.waggle.model.meta.Words;
import dev.waggle.model.object.Config;
import dev.waggle.model.object.PayloadObject;
import dev.waggle.model.object.Secret;
import dev.waggle.model.spec.container.ConfigReference;
import dev.waggle.model.spec.container.SecretReference;
import dev.waggle.model.spec.service.ServiceSpec;
import java.util.List;
import java.util.Optional;

/** Checks that the secrets and configs in a service's spec exist, with matching names. */
public final class UsedPayloads {
  private UsedPayloads() {}

  /** Returns a rejection that lists all missing secrets, or else all missing configs. */
  public static Optional<Rejection> missing(ClusterState state, ServiceSpec spec) {
    return notFound("secret", missingSecrets(state, spec))
        .or(() -> notFound("config", missingConfigs(state, spec)));
  }

  public static List<String> missingSecrets(ClusterState state, ServiceSpec spec) {
    return spec.taskTemplateOrEmpty().containerOrEmpty().secretsOrEmpty().stream()
        .filter(used -> !hasName(secret(state, used), used.secretName()))
        .map(used -> used.secretName().orElse(""))
        .toList();
  }

  public static List<String> missingConfigs(ClusterState state, ServiceSpec spec) {
    return spec.taskTemplateOrEmpty().containerOrEmpty().configsOrEmpty().stream()
        .filter(used -> !hasName(config(state, used), used.configName()))
        .map(used -> used.configName().orElse(""))
        .toList();
  }

  /** Looks up the secret by the reference's id, ignoring its name. */
  public static Optional<Secret> secret(ClusterState state, SecretReference reference) {
    return reference
        .secretId()
        .filter(Ids::isWellFormed)
        .flatMap(id -> state.secrets().get(new SecretId(id)));
  }

  /** Looks up the config by the reference's id, ignoring its name. */
  public static Optional<Config> config(ClusterState state, ConfigReference reference) {
    return reference
        .configId()
        .filter(Ids::isWellFormed)
        .flatMap(id -> state.configs().get(new ConfigId(id)));
  }

  private static boolean hasName(
      Optional<? extends PayloadObject<?>> found, Optional<String> name) {
    return found.filter(object -> name.equals(Optional.of(object.name()))).isPresent();
  }

  private static Optional<Rejection> notFound(String kind, List<String> names) {
    String noun = Words.plural(names.size(), kind);
    return names.isEmpty()
        ? Optional.empty()
        : Optional.of(Rejection.invalidArgument(noun + " not found: " + String.join(", ", names)));
  }
}

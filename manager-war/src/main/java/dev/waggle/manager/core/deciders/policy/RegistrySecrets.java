package dev.waggle.manager.core.deciders.policy;

import dev.waggle.manager.core.state.ClusterState;
import dev.waggle.manager.core.state.Rejection;
import dev.waggle.manager.core.state.decision.SpecFaults;
import dev.waggle.model.api.RegistryAuth;
import dev.waggle.model.object.Secret;
import dev.waggle.model.policy.Label;
import dev.waggle.model.policy.LabelFault;
import dev.waggle.model.policy.Labels;
import dev.waggle.model.policy.RegistryAccount;
import dev.waggle.model.policy.RegistryPrefix;
import dev.waggle.model.spec.PayloadSpec;
import dev.waggle.model.spec.service.TaskSpec;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.TreeMap;
import java.util.stream.Stream;

/** Registry credentials in secrets with {@link Label#REGISTRY}. */
public final class RegistrySecrets {
  /** The key under which an upgrade keeps a registry label that had no effect before. */
  public static final String INACTIVE = "inactive." + Label.REGISTRY.key();

  private RegistrySecrets() {}

  /** Returns the secrets that are in effect, by their prefix. */
  public static Map<String, Secret> byPrefix(ClusterState state) {
    Map<String, Secret> all = new TreeMap<>();
    if (state.hasRegistrySecrets()) {
      state.secrets().stream()
          .flatMap(secret -> Labels.registry(secret.spec()).stream())
          .forEach(
              prefix -> state.registrySecret(prefix).ifPresent(secret -> all.put(prefix, secret)));
    }
    return all;
  }

  /** Returns the registry secret with the longest prefix that matches the task's image. */
  public static Optional<Secret> of(ClusterState state, TaskSpec task) {
    return state.hasRegistrySecrets()
        ? RegistryPrefix.covering(task.imageOrEmpty()).stream()
            .flatMap(prefix -> state.registrySecret(prefix).stream())
            .findFirst()
        : Optional.empty();
  }

  /**
   * Returns the logins for the task's image in the order to try them: the registry secret's, then
   * the service's own. If the registry refuses all, nodes try without one.
   */
  public static List<String> logins(ClusterState state, TaskSpec task, Optional<String> own) {
    String image = task.imageOrEmpty();
    Optional<String> fromSecret =
        of(state, task)
            .flatMap(secret -> secret.spec().data())
            .map(data -> RegistryAccount.of(data).authFor(image));
    return Stream.concat(
            fromSecret.stream(),
            own
                .filter(
                    login -> fromSecret.isEmpty() || !RegistryAuth.isForOtherRegistry(login, image))
                .stream())
        .toList();
  }

  /** Checks a secret's registry label. An unchanged one passes, even as a stored duplicate. */
  public static Optional<Rejection> refusal(
      ClusterState state, Optional<PayloadSpec> stored, PayloadSpec next) {
    return Labels.registry(next).equals(stored.flatMap(Labels::registry))
        ? Optional.empty()
        : duplicate(state, next).map(SpecFaults::rejection);
  }

  private static Optional<LabelFault> duplicate(ClusterState state, PayloadSpec spec) {
    return Labels.registry(spec)
        .flatMap(state::registrySecret)
        .filter(other -> !other.name().equals(spec.nameOrEmpty()))
        .map(other ->
            LabelFault.of(
                Label.REGISTRY,
                "the secret "
                    + other.name()
                    + " already serves these images for all services: replace or remove it, or name a longer path"));
  }

  /** Why the secret's credentials are not used. */
  public static Optional<String> warning(ClusterState state, Secret secret) {
    if (secret.isSuperseded()) {
      return Optional.empty();
    }
    return secret.spec().labelsOrEmpty().containsKey(INACTIVE)
        ? Optional.of(
            "its label %s had no effect, and an upgrade has renamed it to %s. To use it for pulls, deploy or create the secret again"
                .formatted(Label.REGISTRY.key(), INACTIVE))
        : duplicate(state, secret.spec()).map(LabelFault::text);
  }
}

package dev.waggle.manager.core.deciders.policy;

import dev.waggle.manager.core.state.ClusterState;
import dev.waggle.manager.core.state.Draft;
import dev.waggle.manager.core.state.Rejection;
import dev.waggle.manager.core.state.decision.DecisionContext;
import dev.waggle.manager.core.state.decision.Features;
import dev.waggle.manager.core.state.decision.SpecFaults;
import dev.waggle.model.api.RegistryAuth;
import dev.waggle.model.meta.Feature;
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

/**
 * Registry credentials in secrets with {@link Label#REGISTRY}. They are inactive until the swarm
 * has {@link Feature#POLICIES}, or pulls would depend on the leader's version.
 */
public final class RegistrySecrets {
  private RegistrySecrets() {}

  public static boolean areInUse(ClusterState state) {
    return state.hasRegistrySecrets() && Features.isEnabled(state, Feature.POLICIES);
  }

  /** Returns the secrets that are in effect, by their prefix. */
  public static Map<String, Secret> byPrefix(ClusterState state) {
    Map<String, Secret> all = new TreeMap<>();
    if (areInUse(state)) {
      state.secrets().stream()
          .flatMap(secret -> Labels.registry(secret.spec()).stream())
          .forEach(
              prefix -> state.registrySecret(prefix).ifPresent(secret -> all.put(prefix, secret)));
    }
    return all;
  }

  /** Returns the registry secret with the longest prefix that matches the task's image. */
  public static Optional<Secret> of(ClusterState state, TaskSpec task) {
    return areInUse(state)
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

  /** Checks a secret's registry label. Enables the feature, so call it right before the write. */
  public static Optional<Rejection> admit(
      Draft draft, DecisionContext context, Optional<PayloadSpec> stored, PayloadSpec next) {
    Optional<String> prefix = Labels.registry(next);
    if (prefix.isEmpty()) {
      return Optional.empty();
    }
    Optional<Rejection> refusal =
        duplicate(draft.state(), next)
            .map(SpecFaults::rejection)
            .or(() -> Features.require(draft, context, Feature.POLICIES));
    // An unchanged label passes, so a secret from an older version can be redeployed.
    return prefix.equals(stored.flatMap(Labels::registry)) ? Optional.empty() : refusal;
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

  /** Why a secret that an older version has stored has no effect. */
  public static Optional<String> warning(ClusterState state, Secret secret) {
    if (secret.isSuperseded() || Labels.registry(secret.spec()).isEmpty()) {
      return Optional.empty();
    }
    return areInUse(state)
        ? duplicate(state, secret.spec()).map(LabelFault::text)
        : Optional.of(
            "an older version has stored its label "
                + Label.REGISTRY.key()
                + ", and it has no effect. Upgrade all managers, then deploy or create the secret again");
  }
}

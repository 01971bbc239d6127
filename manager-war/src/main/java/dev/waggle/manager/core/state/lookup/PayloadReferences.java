package dev.waggle.manager.core.state.lookup;

import dev.waggle.manager.core.state.ClusterState;
import dev.waggle.manager.core.state.decision.Command;
import dev.waggle.manager.core.state.decision.RejectedException;
import dev.waggle.model.id.Ids;
import dev.waggle.model.id.SecretId;
import dev.waggle.model.object.Config;
import dev.waggle.model.object.Secret;
import dev.waggle.model.spec.container.ConfigReference;
import dev.waggle.model.spec.container.ContainerSpec;
import dev.waggle.model.spec.container.CredentialSpec;
import dev.waggle.model.spec.container.Privileges;
import dev.waggle.model.spec.container.SecretReference;
import dev.waggle.model.spec.service.ServiceSpec;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.function.Function;
import java.util.function.Predicate;
import java.util.function.UnaryOperator;

/** Rewrites the ids of the secrets and configs in a service's spec. */
public final class PayloadReferences {
  /** A well-formed id that matches no object. It lets a spec pass validation. */
  private static final String UNKNOWN = "0".repeat(Ids.LENGTH);

  private interface NewId {
    Optional<String> of(Optional<String> id, String name);
  }

  private PayloadReferences() {}

  /**
   * Returns the command for a spec that may name secrets and configs without their ids. They are
   * looked up when the command runs, so they may have been created in the same transaction.
   *
   * @throws RejectedException when the spec is faulty
   */
  public static <R> Command<R> byName(ServiceSpec spec, Function<ServiceSpec, Command<R>> command) {
    ServiceSpec tentative = resolved(ClusterState.empty(), spec);
    Command<R> checked = command.apply(tentative);
    return tentative.equals(spec)
        ? checked
        : (draft, context) -> command.apply(resolved(draft.state(), spec)).decide(draft, context);
  }

  /** Drops the ids of the secrets and configs whose names do not match the predicates. */
  public static ServiceSpec withIdsOf(
      ServiceSpec spec, Predicate<String> secrets, Predicate<String> configs) {
    return mapIds(
        spec,
        (id, name) -> secrets.test(name) ? id : Optional.empty(),
        (id, name) -> configs.test(name) ? id : Optional.empty());
  }

  /** Drops the ids of the references that have none in {@code template}. */
  public static ServiceSpec withIdsAsIn(ServiceSpec template, ServiceSpec spec) {
    ContainerSpec container = template.taskTemplateOrEmpty().containerOrEmpty();
    return withIdsOf(
        spec,
        name ->
            container.secretsOrEmpty().stream()
                .anyMatch(used ->
                    used.secretId().isPresent() && used.secretName().equals(Optional.of(name))),
        name ->
            container.configsOrEmpty().stream()
                .anyMatch(used ->
                    used.configId().isPresent() && used.configName().equals(Optional.of(name))));
  }

  /** Fills in the current id of each reference that has only a name. */
  public static ServiceSpec resolved(ClusterState state, ServiceSpec spec) {
    return mapIds(
        spec,
        orNamed(name -> state.secretNamed(name).map(Secret::key)),
        orNamed(name -> state.configNamed(name).map(Config::key)));
  }

  /** Gives each secret that has been replaced the id of its newest version. */
  public static ServiceSpec withNewestSecrets(ClusterState state, ServiceSpec spec) {
    return mapIds(
        spec,
        (id, _) ->
            id.flatMap(key -> state.secrets().get(new SecretId(key)))
                .filter(Secret::isSuperseded)
                .flatMap(old -> state.secretNamed(old.name()))
                .map(Secret::key)
                .or(() -> id),
        (id, _) -> id);
  }

  /** Sets the ids of the secrets and configs that the maps have by name. */
  public static ServiceSpec withIds(
      ServiceSpec spec, Map<String, String> secrets, Map<String, String> configs) {
    return mapIds(
        spec,
        (id, name) -> Optional.ofNullable(secrets.get(name)).or(() -> id),
        (id, name) -> Optional.ofNullable(configs.get(name)).or(() -> id));
  }

  private static NewId orNamed(Function<String, Optional<String>> named) {
    return (id, name) ->
        id.filter(given -> !given.isEmpty())
            .or(() -> named.apply(name))
            .or(() -> Optional.of(UNKNOWN));
  }

  /** Replaces each of the {@code former} ids in the spec by {@code successor}. */
  public static ServiceSpec replaceIds(ServiceSpec spec, Set<String> former, String successor) {
    NewId next = (id, _) -> id.map(old -> former.contains(old) ? successor : old);
    return mapContainer(
        mapIds(spec, next, next),
        container ->
            container.withPrivileges(container.privileges().map(p -> replaceIds(p, next))));
  }

  private static Privileges replaceIds(Privileges old, NewId next) {
    return new Privileges(
        old.credentialSpec()
            .map(c ->
                new CredentialSpec(next.of(c.config(), ""), c.file(), c.registry(), c.extra())),
        old.selinuxContext(),
        old.seccomp(),
        old.appArmor(),
        old.noNewPrivileges(),
        old.extra());
  }

  private static ServiceSpec mapIds(ServiceSpec spec, NewId secrets, NewId configs) {
    return mapContainer(
        spec,
        container ->
            container
                .withSecrets(
                    container
                        .secrets()
                        .map(all -> all.stream().map(r -> withId(r, secrets)).toList()))
                .withConfigs(
                    container
                        .configs()
                        .map(all -> all.stream().map(r -> withId(r, configs)).toList())));
  }

  private static ServiceSpec mapContainer(ServiceSpec spec, UnaryOperator<ContainerSpec> change) {
    return spec.withTaskTemplate(
        spec.taskTemplate().map(task -> task.withContainerSpec(task.containerSpec().map(change))));
  }

  private static SecretReference withId(SecretReference old, NewId next) {
    Optional<String> id = next.of(old.secretId(), old.secretName().orElse(""));
    return new SecretReference(old.file(), id, old.secretName(), old.extra());
  }

  private static ConfigReference withId(ConfigReference old, NewId next) {
    Optional<String> id = next.of(old.configId(), old.configName().orElse(""));
    return new ConfigReference(old.file(), old.runtime(), id, old.configName(), old.extra());
  }
}

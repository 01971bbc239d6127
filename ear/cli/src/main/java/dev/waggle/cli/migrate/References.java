package dev.waggle.cli.migrate;

import dev.waggle.cli.migrate.Step.Kind;
import dev.waggle.cli.migrate.Step.Subject;
import dev.waggle.model.api.NetworkInspect;
import dev.waggle.model.object.Config;
import dev.waggle.model.object.Secret;
import dev.waggle.model.spec.container.ConfigReference;
import dev.waggle.model.spec.container.ContainerSpec;
import dev.waggle.model.spec.container.CredentialSpec;
import dev.waggle.model.spec.container.Privileges;
import dev.waggle.model.spec.container.SecretReference;
import dev.waggle.model.spec.service.ServiceSpec;
import dev.waggle.model.spec.service.TaskSpec;
import dev.waggle.model.validation.OlderApi;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.function.UnaryOperator;
import java.util.stream.Stream;

/**
 * Translates the ids of networks, secrets and configs in a service spec. Ids differ between swarms,
 * so a spec is copied and compared with names in their place.
 */
final class References {
  private static final List<String> PREDEFINED = List.of("bridge", "host", "none");

  private References() {}

  static ContainerSpec container(ServiceSpec spec) {
    return spec.taskTemplateOrEmpty().containerOrEmpty();
  }

  /** Replaces ids with names, and moves legacy top-level networks into the task template. */
  static ServiceSpec byName(ServiceSpec spec, Inventory swarm) {
    return translate(
        OlderApi.unversioned(spec),
        id ->
            swarm.networks().stream()
                .filter(network -> network.id().equals(id))
                .map(NetworkInspect::name)
                .findFirst()
                .orElse(swarm.predefined().getOrDefault(id, id)),
        id ->
            swarm.secrets().stream()
                .filter(secret -> secret.key().equals(id))
                .map(secret -> secret.spec().nameOrEmpty())
                .findFirst()
                .orElse(id),
        id ->
            swarm.configs().stream()
                .filter(config -> config.key().equals(id))
                .map(config -> config.spec().nameOrEmpty())
                .findFirst()
                .orElse(id));
  }

  /** Replaces names with ids. An unknown name is kept, so the swarm rejects the spec. */
  static ServiceSpec byId(ServiceSpec spec, Inventory swarm) {
    return translate(
        spec,
        name ->
            swarm.predefined().entrySet().stream()
                .filter(entry -> entry.getValue().equals(name))
                .map(Map.Entry::getKey)
                .findFirst()
                .or(() -> swarm.network(name).map(NetworkInspect::id))
                .orElse(name),
        name -> swarm.secret(name).map(Secret::key).orElse(name),
        name -> swarm.config(name).map(Config::key).orElse(name));
  }

  /** Returns the swarm-scoped networks of a spec from {@link #byName}. */
  static List<String> networks(ServiceSpec spec) {
    return spec.taskNetworks().stream()
        .flatMap(attachment -> attachment.target().stream())
        .filter(name -> !PREDEFINED.contains(name))
        .toList();
  }

  /** Returns the networks, configs and secrets that a spec from {@link #byName} requires. */
  static List<Subject> dependencies(ServiceSpec spec) {
    ContainerSpec container = container(spec);
    return Stream.of(
            networks(spec).stream().map(name -> new Subject(Kind.NETWORK, name)),
            container.configsOrEmpty().stream()
                .map(config -> new Subject(Kind.CONFIG, config.configId().orElse(""))),
            container.secretsOrEmpty().stream()
                .map(secret -> new Subject(Kind.SECRET, secret.secretId().orElse(""))))
        .flatMap(subjects -> subjects)
        .distinct()
        .toList();
  }

  private static ServiceSpec translate(
      ServiceSpec spec,
      UnaryOperator<String> network,
      UnaryOperator<String> secret,
      UnaryOperator<String> config) {
    TaskSpec task = spec.taskTemplateOrEmpty();
    Optional<ContainerSpec> container =
        task.containerSpec()
            .map(c -> c.withSecrets(each(c.secrets(), one -> secret(one, secret))))
            .map(c -> c.withConfigs(each(c.configs(), one -> config(one, config))))
            .map(c -> c.withPrivileges(c.privileges().map(one -> privileges(one, config))));
    return spec.withTaskTemplate(
        task.withContainerSpec(container)
            .withNetworks(each(task.networks(), one -> one.withTarget(one.target().map(network)))));
  }

  private static <T> Optional<List<T>> each(Optional<List<T>> list, UnaryOperator<T> change) {
    return list.map(all -> all.stream().map(change).toList());
  }

  private static SecretReference secret(SecretReference old, UnaryOperator<String> id) {
    return new SecretReference(old.file(), old.secretId().map(id), old.secretName(), old.extra());
  }

  private static ConfigReference config(ConfigReference old, UnaryOperator<String> id) {
    return new ConfigReference(
        old.file(), old.runtime(), old.configId().map(id), old.configName(), old.extra());
  }

  private static Privileges privileges(Privileges old, UnaryOperator<String> config) {
    return new Privileges(
        old.credentialSpec()
            .map(
                c -> new CredentialSpec(c.config().map(config), c.file(), c.registry(), c.extra())),
        old.selinuxContext(),
        old.seccomp(),
        old.appArmor(),
        old.noNewPrivileges(),
        old.extra());
  }
}

package dev.waggle.model.spec.container;

import dev.waggle.model.meta.Copies;
import dev.waggle.model.meta.Extra;
import dev.waggle.model.spec.volume.Mount;
import io.soabase.recordbuilder.core.RecordBuilder;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.stream.Stream;

/** The spec of a task's container. */
@RecordBuilder
public record ContainerSpec(
    Optional<String> image,
    Optional<Map<String, String>> labels,
    Optional<List<String>> command,
    Optional<List<String>> args,
    Optional<String> hostname,
    Optional<List<String>> env,
    Optional<String> dir,
    Optional<String> user,
    Optional<List<String>> groups,
    Optional<Privileges> privileges,
    Optional<Boolean> init,
    Optional<String> stopSignal,
    Optional<Boolean> tty,
    Optional<Boolean> openStdin,
    Optional<Boolean> readOnly,
    Optional<List<Mount>> mounts,
    Optional<Duration> stopGracePeriod,
    Optional<Healthcheck> healthcheck,
    Optional<List<String>> hosts,
    Optional<DnsConfig> dnsConfig,
    Optional<List<SecretReference>> secrets,
    Optional<List<ConfigReference>> configs,
    Optional<String> isolation,
    Optional<Map<String, String>> sysctls,
    Optional<List<String>> capabilityAdd,
    Optional<List<String>> capabilityDrop,
    Optional<List<Ulimit>> ulimits,
    Optional<Long> oomScoreAdj,
    Extra extra)
    implements ContainerSpecBuilder.With {
  public ContainerSpec {
    labels = labels.map(Copies::of);
    command = command.map(Copies::of);
    args = args.map(Copies::of);
    env = env.map(Copies::of);
    groups = groups.map(Copies::of);
    mounts = mounts.map(Copies::of);
    hosts = hosts.map(Copies::of);
    secrets = secrets.map(Copies::of);
    configs = configs.map(Copies::of);
    sysctls = sysctls.map(Copies::of);
    capabilityAdd = capabilityAdd.map(Copies::of);
    capabilityDrop = capabilityDrop.map(Copies::of);
    ulimits = ulimits.map(Copies::of);
  }

  /** The default time between the stop signal and the kill. */
  public static final Duration DEFAULT_STOP_GRACE_PERIOD = Duration.ofSeconds(10);

  public static final ContainerSpec EMPTY =
      ContainerSpecBuilder.builder().extra(Extra.NONE).build();

  public static ContainerSpec of(String image) {
    return EMPTY.withImage(image);
  }

  public String imageOrEmpty() {
    return image.orElse("");
  }

  /** The value of a variable. The last one counts, as in the engine. */
  public Optional<String> variable(String name) {
    return env.orElse(List.of()).reversed().stream()
        .filter(entry -> entry.startsWith(name + "="))
        .map(entry -> entry.substring(name.length() + 1))
        .findFirst();
  }

  /** The secret that the container sees at this path. */
  public Optional<SecretReference> secretAt(String path) {
    return secretsOrEmpty().stream()
        .filter(used ->
            used.file().flatMap(FileTarget::name).stream()
                .flatMap(name -> Stream.of(name, "/run/secrets/" + name))
                .anyMatch(path::equals))
        .findFirst();
  }

  public List<SecretReference> secretsOrEmpty() {
    return secrets.orElse(List.of());
  }

  public List<ConfigReference> configsOrEmpty() {
    return configs.orElse(List.of());
  }

  /** The paths at which a config is unpacked to a directory. */
  public List<String> directoryTargets() {
    return configsOrEmpty().stream()
        .flatMap(config -> config.file().stream())
        .filter(FileTarget::isDirectory)
        .flatMap(file -> file.name().stream())
        .toList();
  }

  public List<Mount> mountsOrEmpty() {
    return mounts.orElse(List.of());
  }

  public Duration stopGracePeriodOrDefault() {
    return stopGracePeriod.orElse(DEFAULT_STOP_GRACE_PERIOD);
  }

  public ContainerSpec withImage(String image) {
    return withImage(Optional.of(image));
  }

  public ContainerSpec withCommand(List<String> command) {
    return withCommand(Optional.of(command));
  }

  public ContainerSpec withHostname(String hostname) {
    return withHostname(Optional.of(hostname));
  }

  public ContainerSpec withEnv(List<String> env) {
    return withEnv(Optional.of(env));
  }

  public ContainerSpec withMounts(List<Mount> mounts) {
    return withMounts(Optional.of(mounts));
  }

  public ContainerSpec withSecrets(List<SecretReference> secrets) {
    return withSecrets(Optional.of(secrets));
  }

  public ContainerSpec withConfigs(List<ConfigReference> configs) {
    return withConfigs(Optional.of(configs));
  }

  public ContainerSpec withStopGracePeriod(Duration stopGracePeriod) {
    return withStopGracePeriod(Optional.of(stopGracePeriod));
  }

  public ContainerSpec withDnsConfig(DnsConfig dnsConfig) {
    return withDnsConfig(Optional.of(dnsConfig));
  }
}

package dev.waggle.model.validation;

import dev.waggle.model.spec.container.ConfigReference;
import dev.waggle.model.spec.container.ContainerSpec;
import dev.waggle.model.spec.container.DnsConfig;
import dev.waggle.model.spec.container.FileTarget;
import dev.waggle.model.spec.container.Healthcheck;
import dev.waggle.model.spec.container.SecretReference;
import dev.waggle.model.spec.volume.BindOptions;
import dev.waggle.model.spec.volume.Mount;
import dev.waggle.model.spec.volume.MountType;
import dev.waggle.model.spec.volume.TmpfsOptions;
import dev.waggle.model.spec.volume.VolumeOptions;
import java.util.List;
import java.util.Locale;
import java.util.Optional;
import java.util.function.UnaryOperator;
import java.util.stream.Stream;

/** The container part of {@link SpecNormalizer}. */
final class ContainerNormalizer {
  private static final String ISOLATION = "default";
  private static final String PROPAGATION = "rprivate";

  private ContainerNormalizer() {}

  static ContainerSpec container(ContainerSpec sent) {
    return new ContainerSpec(
        OmitEmpty.text(sent.image()),
        OmitEmpty.map(sent.labels()),
        OmitEmpty.list(sent.command()),
        OmitEmpty.list(sent.args()),
        OmitEmpty.text(sent.hostname()),
        OmitEmpty.list(sent.env()),
        OmitEmpty.text(sent.dir()),
        OmitEmpty.text(sent.user()),
        OmitEmpty.list(sent.groups()),
        sent.privileges(),
        sent.init(),
        OmitEmpty.text(sent.stopSignal()),
        OmitEmpty.flag(sent.tty()),
        OmitEmpty.flag(sent.openStdin()),
        OmitEmpty.flag(sent.readOnly()),
        each(sent.mounts(), ContainerNormalizer::mount),
        sent.stopGracePeriod(),
        sent.healthcheck().map(ContainerNormalizer::health),
        OmitEmpty.list(sent.hosts()),
        sent.dnsConfig().map(ContainerNormalizer::dns),
        each(sent.secrets(), ContainerNormalizer::secret),
        each(sent.configs(), ContainerNormalizer::config),
        Optional.of(OmitEmpty.text(sent.isolation()).orElse(ISOLATION)),
        OmitEmpty.map(sent.sysctls()),
        OmitEmpty.list(sent.capabilityAdd()),
        OmitEmpty.list(sent.capabilityDrop()),
        OmitEmpty.list(sent.ulimits()),
        OmitEmpty.number(sent.oomScoreAdj()),
        sent.extra());
  }

  private static <T> Optional<List<T>> each(Optional<List<T>> sent, UnaryOperator<T> change) {
    return OmitEmpty.list(sent).map(all -> all.stream().map(change).toList());
  }

  private static Mount mount(Mount sent) {
    return new Mount(
        Optional.of(sent.kind().orElse(MountType.BIND).apiName()),
        OmitEmpty.text(sent.source()),
        OmitEmpty.text(sent.target()),
        OmitEmpty.flag(sent.readOnly()),
        OmitEmpty.text(sent.consistency()),
        sent.bindOptions().flatMap(ContainerNormalizer::bind),
        sent.volumeOptions().map(ContainerNormalizer::volume),
        sent.tmpfsOptions().map(ContainerNormalizer::tmpfs),
        sent.imageOptions(),
        sent.clusterOptions(),
        sent.extra());
  }

  /**
   * Empty bind options are omitted, and a flag without propagation gets the engine's default.
   * Docker drops all flags but {@code NonRecursive}.
   */
  private static Optional<BindOptions> bind(BindOptions sent) {
    BindOptions result =
        new BindOptions(
            OmitEmpty.text(sent.propagation()).map(word -> word.toLowerCase(Locale.ROOT)),
            OmitEmpty.flag(sent.nonRecursive()),
            OmitEmpty.flag(sent.createMountpoint()),
            OmitEmpty.flag(sent.readOnlyNonRecursive()),
            OmitEmpty.flag(sent.readOnlyForceRecursive()),
            sent.extra());
    if (result.propagation().isPresent()) {
      return Optional.of(result);
    }
    boolean hasFlag =
        Stream.of(
                result.nonRecursive(),
                result.createMountpoint(),
                result.readOnlyNonRecursive(),
                result.readOnlyForceRecursive())
            .anyMatch(Optional::isPresent);
    return hasFlag
        ? Optional.of(result.withPropagation(PROPAGATION))
        : Optional.of(result).filter(options -> !options.extra().isEmpty());
  }

  private static VolumeOptions volume(VolumeOptions sent) {
    return new VolumeOptions(
        OmitEmpty.flag(sent.noCopy()),
        OmitEmpty.map(sent.labels()),
        OmitEmpty.text(sent.subpath()),
        sent.driverConfig().map(SpecNormalizer::driver),
        sent.extra());
  }

  private static TmpfsOptions tmpfs(TmpfsOptions sent) {
    return new TmpfsOptions(
        OmitEmpty.number(sent.sizeBytes()),
        OmitEmpty.number(sent.mode()),
        OmitEmpty.list(sent.options()),
        sent.extra());
  }

  private static Healthcheck health(Healthcheck sent) {
    return new Healthcheck(
        OmitEmpty.list(sent.test()),
        OmitEmpty.time(sent.interval()),
        OmitEmpty.time(sent.timeout()),
        OmitEmpty.time(sent.startPeriod()),
        OmitEmpty.time(sent.startInterval()),
        OmitEmpty.number(sent.retries()),
        sent.extra());
  }

  private static DnsConfig dns(DnsConfig sent) {
    return new DnsConfig(
        OmitEmpty.list(sent.nameservers()),
        OmitEmpty.list(sent.search()),
        OmitEmpty.list(sent.options()),
        sent.extra());
  }

  private static SecretReference secret(SecretReference sent) {
    return new SecretReference(
        sent.file().map(ContainerNormalizer::file),
        sent.secretId(),
        sent.secretName(),
        sent.extra());
  }

  private static ConfigReference config(ConfigReference sent) {
    return new ConfigReference(
        sent.file().map(ContainerNormalizer::file),
        sent.runtime(),
        sent.configId(),
        sent.configName(),
        sent.extra());
  }

  private static FileTarget file(FileTarget sent) {
    return new FileTarget(
        Optional.of(sent.name().orElse("")),
        Optional.of(sent.uid().orElse("")),
        Optional.of(sent.gid().orElse("")),
        Optional.of(sent.mode().orElse(0L)),
        sent.extra());
  }
}

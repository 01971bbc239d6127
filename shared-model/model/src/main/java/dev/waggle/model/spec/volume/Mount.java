package dev.waggle.model.spec.volume;

import dev.waggle.model.meta.Extra;
import dev.waggle.model.spec.Driver;
import io.soabase.recordbuilder.core.RecordBuilder;
import java.util.Optional;

/** A file system inside a container. */
@RecordBuilder
public record Mount(
    Optional<String> type,
    Optional<String> source,
    Optional<String> target,
    Optional<Boolean> readOnly,
    Optional<String> consistency,
    Optional<BindOptions> bindOptions,
    Optional<VolumeOptions> volumeOptions,
    Optional<TmpfsOptions> tmpfsOptions,
    Optional<ImageOptions> imageOptions,
    Optional<ClusterOptions> clusterOptions,
    Extra extra)
    implements MountBuilder.With {
  /** The mount type: bind by default, empty if the type is unknown. */
  public Optional<MountType> kind() {
    return type.filter(t -> !t.isEmpty())
        .map(MountType::fromApi)
        .orElse(Optional.of(MountType.BIND));
  }

  public boolean isWritable() {
    return !readOnly.orElse(false);
  }

  public Optional<Driver> driver() {
    return volumeOptions.flatMap(VolumeOptions::driverConfig);
  }

  /** An option of the volume's driver, or "". */
  public String driverOption(String name) {
    return driver().flatMap(Driver::options).map(all -> all.get(name)).orElse("");
  }

  public boolean isCluster() {
    return kind().equals(Optional.of(MountType.CLUSTER));
  }
}

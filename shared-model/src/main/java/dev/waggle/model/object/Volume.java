package dev.waggle.model.object;

import dev.waggle.model.id.VolumeId;
import dev.waggle.model.meta.Copies;
import dev.waggle.model.meta.Version;
import dev.waggle.model.object.volume.VolumeDetails;
import dev.waggle.model.object.volume.VolumePublishStatus;
import dev.waggle.model.spec.Driver;
import dev.waggle.model.spec.volume.VolumeSpec;
import io.soabase.recordbuilder.core.RecordBuilder;
import java.time.Instant;
import java.util.List;
import java.util.Map;
import java.util.Optional;

/** A cluster volume. */
@RecordBuilder
public record Volume(
    VolumeId id,
    Version version,
    Instant createdAt,
    Instant updatedAt,
    VolumeSpec spec,
    Optional<List<VolumePublishStatus>> publishStatus,
    Optional<VolumeDetails> info,
    Bookkeeping bookkeeping)
    implements StoredObject, VolumeBuilder.With {
  public Volume {
    publishStatus = publishStatus.map(Copies::of);
  }

  @Override
  public String key() {
    return id.value();
  }

  public String name() {
    return bookkeeping.name();
  }

  /**
   * What the API shows beside the cluster volume or not at all.
   *
   * @param name unique in the cluster
   * @param pendingDelete whether it goes once nobody uses it
   */
  public record Bookkeeping(
      String name, Map<String, String> labels, Optional<Driver> driver, boolean pendingDelete) {
    public Bookkeeping {
      labels = Copies.of(labels);
    }
  }
}

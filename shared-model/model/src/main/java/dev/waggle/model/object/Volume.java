package dev.waggle.model.object;

import dev.waggle.model.id.NodeId;
import dev.waggle.model.id.VolumeId;
import dev.waggle.model.meta.Copies;
import dev.waggle.model.meta.Version;
import dev.waggle.model.object.volume.Publication;
import dev.waggle.model.object.volume.VolumeDetails;
import dev.waggle.model.object.volume.VolumePublishStatus;
import dev.waggle.model.spec.Driver;
import dev.waggle.model.spec.volume.VolumeSpec;
import io.soabase.recordbuilder.core.RecordBuilder;
import java.time.Instant;
import java.util.Comparator;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.OptionalLong;
import java.util.stream.Stream;

/** A cluster volume. Its publish status is computed for API responses, and not stored. */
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

  /** The name of its plugin as engines list it, with a tag. */
  public String plugin() {
    String name = bookkeeping.driver().flatMap(Driver::name).orElse("");
    return name.lastIndexOf(':') > name.lastIndexOf('/') ? name : name + ":latest";
  }

  public List<Publication> publications() {
    return bookkeeping.publications();
  }

  public Optional<Publication> publicationOn(NodeId node) {
    return publications().stream().filter(one -> one.node().equals(node)).findFirst();
  }

  public Volume withPublication(Publication next) {
    return withPublications(
        Stream.concat(withoutNode(next.node()).publications().stream(), Stream.of(next))
            .sorted(Comparator.comparing(Publication::node))
            .toList());
  }

  public Volume withoutNode(NodeId node) {
    return withPublications(
        publications().stream().filter(one -> !one.node().equals(node)).toList());
  }

  public Volume withPublications(List<Publication> all) {
    return withBookkeeping(bookkeeping.withPublications(all));
  }

  /**
   * The volume's state outside the API's {@code ClusterVolume} object.
   *
   * @param name unique in the cluster
   * @param pendingDelete whether the volume is deleted once it is unused
   * @param secrets maps the plugin's keys to secret names, so that a replaced secret takes effect
   * @param epoch the swarm epoch in which {@code publications} is known to be complete
   * @param controller the manager whose agent makes the CSI controller calls, while there are any
   * @param handoverAtMillis if that manager is unreachable: when its last call must have ended
   * @param failure the error of the last call to create or delete the volume
   */
  @RecordBuilder
  public record Bookkeeping(
      String name,
      Map<String, String> labels,
      Optional<Driver> driver,
      boolean pendingDelete,
      Map<String, String> secrets,
      long epoch,
      List<Publication> publications,
      Optional<NodeId> controller,
      OptionalLong handoverAtMillis,
      Optional<String> failure)
      implements VolumeBookkeepingBuilder.With {
    public Bookkeeping {
      labels = Copies.of(labels);
      secrets = Copies.of(secrets);
      publications = Copies.of(publications);
    }
  }
}

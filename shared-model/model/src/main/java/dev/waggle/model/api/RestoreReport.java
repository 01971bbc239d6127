package dev.waggle.model.api;

import dev.waggle.model.id.NodeId;
import dev.waggle.model.image.ImageSummary;
import dev.waggle.model.meta.Copies;
import java.util.List;
import java.util.Optional;

/**
 * The answer to a {@link RestoreRequest}.
 *
 * @param addr host and port of the restored manager
 * @param nodes all other nodes of the backup
 * @param images the stored images that something names. A backup lacks their files
 */
public record RestoreReport(
    String addr,
    long services,
    long secrets,
    long configs,
    boolean autolock,
    List<Found> nodes,
    List<ImageSummary> images) {
  public RestoreReport {
    nodes = Copies.of(nodes);
    images = Copies.of(images);
  }

  /**
   * A node, as the restore found it.
   *
   * @param problem why the restored manager cannot call it; absent if it can
   */
  public record Found(NodeId id, String hostname, boolean manager, Optional<String> problem) {}
}

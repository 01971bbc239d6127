package dev.waggle.model.api;

import dev.waggle.model.id.NodeId;
import dev.waggle.model.meta.Copies;
import java.util.List;
import java.util.Optional;

/**
 * The answer to a {@link RestoreRequest}.
 *
 * @param addr host and port of the restored manager
 * @param nodes all other nodes of the backup
 */
public record RestoreReport(
    String addr, long services, long secrets, long configs, boolean autolock, List<Found> nodes) {
  public RestoreReport {
    nodes = Copies.of(nodes);
  }

  /**
   * A node, as the restore found it.
   *
   * @param problem why the restored manager cannot call it; absent if it can
   */
  public record Found(NodeId id, String hostname, boolean manager, Optional<String> problem) {}
}

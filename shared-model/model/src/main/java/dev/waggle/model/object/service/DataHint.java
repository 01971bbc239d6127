package dev.waggle.model.object.service;

import dev.waggle.model.id.NodeId;
import dev.waggle.model.meta.Copies;
import io.soabase.recordbuilder.core.RecordBuilder;
import java.util.List;
import java.util.Optional;

/**
 * The scheduler's hints about a task's local data. A pin ties data to a node; for unpinned data the
 * nodes are queried.
 *
 * @param lastNode where the slot last ran; tried first if nothing is pinned
 * @param searched whether the nodes were queried for the task's unpinned data
 * @param obstacle why their answers are inconclusive
 * @param kept the slot's anonymous volumes, which are searched for if their pins are gone
 */
@RecordBuilder
public record DataHint(
    Optional<NodeId> lastNode, boolean searched, Optional<String> obstacle, List<String> kept)
    implements DataHintBuilder.With {
  public static final DataHint NONE =
      new DataHint(Optional.empty(), false, Optional.empty(), List.of());

  public DataHint {
    kept = Copies.of(kept);
  }

  /** Whether the task's unpinned data is known not to exist yet. */
  public boolean isNew() {
    return searched && obstacle.isEmpty();
  }
}

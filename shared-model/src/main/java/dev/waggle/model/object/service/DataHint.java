package dev.waggle.model.object.service;

import dev.waggle.model.id.NodeId;
import dev.waggle.model.meta.Copies;
import io.soabase.recordbuilder.core.RecordBuilder;
import java.util.List;
import java.util.Optional;

/**
 * What the scheduler must know of the data of a task. An older leader drops it, and the nodes are
 * then asked again.
 *
 * @param lastNode where the slot has last run; tried first if nothing is pinned
 * @param searched whether the nodes were asked for its data that has no pin
 * @param obstacle why their answers decide nothing
 * @param kept the anonymous volumes of its slot, which are searched for if their pins are gone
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

  /** Whether its data without a pin is known to be new. */
  public boolean isNew() {
    return searched && obstacle.isEmpty();
  }
}

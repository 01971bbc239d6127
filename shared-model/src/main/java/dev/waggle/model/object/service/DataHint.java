package dev.waggle.model.object.service;

import dev.waggle.model.id.NodeId;
import io.soabase.recordbuilder.core.RecordBuilder;
import java.util.Optional;

/**
 * What the scheduler must know of the data of a task. An older leader drops it, and the nodes are
 * then asked again.
 *
 * @param lastNode where the slot has last run; tried first if nothing is pinned
 * @param searched whether the nodes were asked for its data that has no pin
 * @param obstacle why their answers decide nothing
 */
@RecordBuilder
public record DataHint(Optional<NodeId> lastNode, boolean searched, Optional<String> obstacle)
    implements DataHintBuilder.With {
  public static final DataHint NONE = new DataHint(Optional.empty(), false, Optional.empty());

  /** Whether its data without a pin is known to be new. */
  public boolean isNew() {
    return searched && obstacle.isEmpty();
  }
}

package dev.waggle.manager.core.deciders.data;

import dev.waggle.manager.core.state.Draft;
import dev.waggle.manager.core.state.data.LostData;
import dev.waggle.manager.core.state.data.NodePins;
import dev.waggle.manager.core.state.data.VolumePins;
import dev.waggle.model.object.Node;
import dev.waggle.model.policy.LocalData;
import java.time.Instant;
import java.util.List;
import java.util.Optional;

/** Where the nodes found volumes and host paths that must share a node. Never a guess. */
public sealed interface Location {
  /** No node has any of the data. */
  record Nowhere() implements Location {}

  /**
   * The listed data is on this node. The rest of the group is new.
   *
   * @param filled those of the listed items that have content
   */
  record Found(Node node, List<LocalData> data, List<LocalData> filled) implements Location {}

  /**
   * The nodes' answers are inconclusive.
   *
   * @param why the reason, with the command that resolves it
   * @param isTransient whether the only cause is a node that has not answered
   */
  record Undecided(String why, boolean isTransient) implements Location {}

  default Optional<String> obstacle() {
    return this instanceof Undecided undecided ? Optional.of(undecided.why()) : Optional.empty();
  }

  /** Pins the data to the node where it was found. */
  default void store(Draft draft, Instant now, VolumePins pins) {
    if (this instanceof Found found) {
      pins.assign(found.data(), found.node());
      found.filled().forEach(data -> LostData.accept(draft, data.key()));
      found
          .data()
          .forEach(data ->
              NodePins.change(
                  draft, now, found.node().id(), node -> NodePins.withWritten(node, data)));
    }
  }
}

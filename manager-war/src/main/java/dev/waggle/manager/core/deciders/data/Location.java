package dev.waggle.manager.core.deciders.data;

import dev.waggle.manager.core.state.Draft;
import dev.waggle.manager.core.state.slot.NodePins;
import dev.waggle.manager.core.state.slot.VolumePins;
import dev.waggle.model.object.Node;
import dev.waggle.model.policy.LocalData;
import java.time.Instant;
import java.util.List;
import java.util.Optional;

/** Where a group's data without a pin is, by the nodes' answers. No copy is chosen by a guess. */
public sealed interface Location {
  /** No node has any of it. */
  record Nowhere() implements Location {}

  /** This part of it is on that node, and the rest is new. */
  record Found(Node node, List<LocalData> data) implements Location {}

  /**
   * The answers decide nothing.
   *
   * @param why with the command that decides
   * @param mayPass whether it is only for a node that is silent
   */
  record Undecided(String why, boolean mayPass) implements Location {}

  default Optional<String> obstacle() {
    return this instanceof Undecided open ? Optional.of(open.why()) : Optional.empty();
  }

  /** Pins what was found. */
  default void store(Draft draft, Instant now, VolumePins pins) {
    if (this instanceof Found found) {
      pins.take(found.data(), found.node());
      found
          .data()
          .forEach(
              data ->
                  NodePins.change(
                      draft, now, found.node().id(), node -> NodePins.withWritten(node, data)));
    }
  }
}

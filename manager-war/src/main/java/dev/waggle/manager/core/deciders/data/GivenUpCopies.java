package dev.waggle.manager.core.deciders.data;

import dev.waggle.manager.core.state.ClusterState;
import dev.waggle.manager.core.state.data.NodePins;
import dev.waggle.manager.core.state.data.VolumePins;
import dev.waggle.model.object.Node;
import dev.waggle.model.policy.LocalData;
import dev.waggle.protocol.data.DataReport;
import java.util.List;
import java.util.Optional;

/**
 * The copies that resets have given up. Each needs the node's own mark, as after a move, because a
 * restored backup may pin it again.
 */
public final class GivenUpCopies {
  private GivenUpCopies() {}

  /** Asks the nodes with such copies, and those that have their pins now. */
  public static Optional<DataSearch> search(ClusterState state) {
    List<LocalData> data = state.nodes().stream().flatMap(node -> on(node).stream()).toList();
    return DataSearch.of(
        state,
        node -> !on(node).isEmpty() || data.stream().anyMatch(one -> NodePins.has(node, one.key())),
        data);
  }

  /** Returns what the node has to mark. */
  public static List<LocalData> unmarked(ClusterState state, Inventory inventory, Node node) {
    DataReport report = inventory.reports().get(node.id());
    if (report == null) {
      return List.of();
    }
    VolumePins pins = VolumePins.of(state);
    return on(node).stream()
        // A move back installs the current data before it brings the pin.
        .filter(data -> MovingData.all(state).stream().noneMatch(one -> one.move().touches(data)))
        .filter(data -> lacksMark(new CopyAges(inventory, data, pins.holder(data)), node))
        .toList();
  }

  private static boolean lacksMark(CopyAges ages, Node node) {
    return ages.isOn(node)
        && ages.isOld(node)
        && !ages.isMarked(node)
        && ages.holder().filter(holder -> ages.isSameCopy(node, holder)).isEmpty();
  }

  /** After a forced removal, a label is enough to go back to the copy, as it was in 0.4. */
  private static List<LocalData> on(Node node) {
    return NodePins.oldCopies(node).stream()
        .filter(
            old -> NodePins.isGivenUp(node, old.key()) && !NodePins.note(node, old.key()).forced())
        .toList();
  }
}

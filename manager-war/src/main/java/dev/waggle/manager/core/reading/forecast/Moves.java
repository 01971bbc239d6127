package dev.waggle.manager.core.reading.forecast;

import dev.waggle.model.id.NodeId;
import java.util.ArrayList;
import java.util.List;

/** The task starts and stops in one slot (or node, for a global service), in order. */
record Moves(List<Move> starts, List<Move> stops) {

  /**
   * One start or stop.
   *
   * @param doneMillis cluster time at which the task runs, or has stopped
   */
  record Move(NodeId node, long specVersion, long doneMillis) {}

  static Moves none() {
    return new Moves(new ArrayList<>(), new ArrayList<>());
  }

  /** Whether both start and stop the same spec versions, regardless of node and time. */
  boolean haveSameSpecs(Moves other) {
    return specs(starts).equals(specs(other.starts)) && specs(stops).equals(specs(other.stops));
  }

  private static List<Long> specs(List<Move> moves) {
    return moves.stream().map(Move::specVersion).toList();
  }

  boolean isReplacement() {
    return !starts.isEmpty() && !stops.isEmpty();
  }

  /** Whether the task that runs in the end is on another node than the one that ran at first. */
  boolean changeNode() {
    return isReplacement() && !stops.getFirst().node().equals(starts.getLast().node());
  }
}

package dev.waggle.model.object.node;

import dev.waggle.model.id.NodeId;
import java.util.Optional;

/**
 * Details of a label that pins data to a node. Most pins have none.
 *
 * @param path the data's path on the node, if it is a directory or a file
 * @param unwritten whether the data may not exist yet, so that a task may create it
 * @param manual whether an operator set the pin for future data, so that it stays while unused
 * @param movedAway whether the label has left, so that the node has only an old copy
 * @param givenUp whether a person has given that copy up, so that tasks start without it
 * @param forced whether it was given up by removing its node by force
 * @param newerOn the node on which a restore has found a copy that is newer than its backup
 */
public record PinNote(
    Optional<String> path,
    boolean unwritten,
    boolean manual,
    boolean movedAway,
    boolean givenUp,
    boolean forced,
    Optional<NodeId> newerOn) {
  public static final PinNote NONE = new PinNote(Optional.empty(), false, false, false);

  public PinNote(Optional<String> path, boolean unwritten, boolean manual, boolean movedAway) {
    this(path, unwritten, manual, movedAway, false, false, Optional.empty());
  }

  /** The mark of this copy once it is given up. */
  public PinNote asGivenUp(boolean byForce) {
    return new PinNote(path, false, false, true, true, forced || byForce, Optional.empty());
  }

  public PinNote withNewerOn(Optional<NodeId> node) {
    return new PinNote(path, unwritten, manual, movedAway, givenUp, forced, node);
  }
}

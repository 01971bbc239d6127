package dev.waggle.model.object.node;

import java.util.Optional;

/**
 * Details of a label that pins data to a node. Most pins have none, and an older leader drops them.
 *
 * @param path the data's path on the node, if it is a directory or a file
 * @param unwritten whether the data may not exist yet, so that a task may create it
 * @param manual whether an operator set the pin for future data, so that it stays while unused
 * @param movedAway whether the label has left with a move, so that the node has only an old copy
 */
public record PinNote(Optional<String> path, boolean unwritten, boolean manual, boolean movedAway) {
  public static final PinNote NONE = new PinNote(Optional.empty(), false, false, false);
}

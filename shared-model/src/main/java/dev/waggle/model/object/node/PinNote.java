package dev.waggle.model.object.node;

import java.util.Optional;

/**
 * What a pin's label does not say. Most pins have none, and an older leader drops it.
 *
 * @param path of the data on the node, if it is a directory or a file
 * @param unwritten whether the data may not exist yet, so that a task may create it
 * @param manual whether an operator has set it for data to come, so that it stays without a user
 */
public record PinNote(Optional<String> path, boolean unwritten, boolean manual) {
  public static final PinNote NONE = new PinNote(Optional.empty(), false, false);
}

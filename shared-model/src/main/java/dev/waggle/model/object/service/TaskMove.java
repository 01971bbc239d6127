package dev.waggle.model.object.service;

import dev.waggle.model.id.TaskId;

/**
 * A task was made to take over from another one of its slot, which runs on until then.
 *
 * @param drain whether the other's node was drained. An older leader drops the move, and stops the
 *     other at once; so a drain needs no format
 * @param open whether the move is under way
 */
public record TaskMove(TaskId from, boolean drain, boolean open) {
  public TaskMove closed() {
    return new TaskMove(from, drain, false);
  }
}

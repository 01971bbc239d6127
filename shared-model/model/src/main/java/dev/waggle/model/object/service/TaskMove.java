package dev.waggle.model.object.service;

import dev.waggle.model.id.TaskId;

/**
 * Marks a task that moves a replica to another node. The old task {@code from} runs meanwhile.
 *
 * @param drain whether the old task's node was drained
 * @param open whether the move is in progress
 */
public record TaskMove(TaskId from, boolean drain, boolean open) {
  public TaskMove closed() {
    return new TaskMove(from, drain, false);
  }
}

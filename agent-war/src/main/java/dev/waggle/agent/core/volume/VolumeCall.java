package dev.waggle.agent.core.volume;

import dev.waggle.model.id.TaskId;
import dev.waggle.model.spec.Payload;
import dev.waggle.protocol.volume.VolumeOrder;
import dev.waggle.protocol.volume.VolumeOutcome;
import java.util.List;
import java.util.Map;
import java.util.Optional;

/**
 * One attempt to carry out a volume order.
 *
 * @param secrets by the plugin's keys; lacks those that the swarm no longer has
 * @param tasks that a mount is for
 * @param mayBeMounted whether this node has recorded a mount of the volume
 */
public record VolumeCall(
    VolumeOrder order, Map<String, Payload> secrets, List<TaskId> tasks, boolean mayBeMounted) {
  /**
   * @param path on the host, after a mount
   */
  public record Result(VolumeOutcome outcome, Optional<String> path) {
    public Result(VolumeOutcome outcome) {
      this(outcome, Optional.empty());
    }
  }
}

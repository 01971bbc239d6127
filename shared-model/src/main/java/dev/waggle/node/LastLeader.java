package dev.waggle.node;

import dev.waggle.model.id.NodeId;
import java.nio.file.Path;
import java.time.Instant;

/**
 * {@code <data>/agent/led.json}: when the agent last heard its leader, or somewhat earlier. By it a
 * node knows that its swarm has outlived a restore.
 *
 * @param at by this machine's clock
 */
public record LastLeader(int format, NodeId node, long epoch, Instant at) {
  public static final int FORMAT = 2;

  public static SummedFile<LastLeader> file(Path data) {
    return new SummedFile<>(
        data.resolve(AgentDirectory.NAME).resolve("led.json"), LastLeader.class);
  }
}

package dev.waggle.node;

import dev.waggle.model.id.NodeId;
import java.nio.file.Path;
import java.time.Instant;
import java.util.Optional;

/**
 * {@code <data>/agent/led.json}: when the agent last heard its leader, or somewhat earlier. By it a
 * node knows that its swarm has outlived a restore.
 *
 * @param at by this machine's clock
 * @param bootId of the machine at that time: a reboot may set the clock back
 */
public record LastLeader(int format, NodeId node, long epoch, Instant at, Optional<String> bootId) {
  public static final int FORMAT = 2;

  public boolean isOfThisBoot() {
    return bootId.isPresent() && bootId.equals(BootId.read());
  }

  public static SummedFile<LastLeader> file(Path data) {
    return new SummedFile<>(
        data.resolve(AgentDirectory.NAME).resolve("led.json"), LastLeader.class);
  }
}

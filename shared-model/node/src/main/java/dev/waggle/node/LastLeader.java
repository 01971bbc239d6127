package dev.waggle.node;

import dev.waggle.model.id.NodeId;
import dev.waggle.node.host.BootId;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Instant;
import java.util.Optional;

/**
 * {@code <data>/agent/led.json}: the time of the agent's last leader contact, or somewhat earlier.
 * A node uses it to detect that its swarm was still running after a restore.
 *
 * @param at by this machine's clock
 * @param bootId of the machine at that time: a reboot may set the clock back
 * @param uptimeSeconds of the machine at that time, which setting the clock does not change
 */
public record LastLeader(
    int format,
    NodeId node,
    long epoch,
    Instant at,
    Optional<String> bootId,
    Optional<Long> uptimeSeconds) {
  public static final int FORMAT = 2;

  public static LastLeader now(NodeId node, long epoch) {
    return new LastLeader(FORMAT, node, epoch, Instant.now(), BootId.read(), uptime());
  }

  /**
   * Returns {@code at}, corrected for a clock that was set back since. Never later than {@code at}:
   * the uptime of a paused virtual machine may stand still.
   */
  public Instant corrected(Instant now) {
    return isOfThisBoot()
        ? uptimeSeconds
            .flatMap(then -> uptime().map(up -> now.minusSeconds(up - then)))
            .filter(at::isAfter)
            .orElse(at)
        : at;
  }

  private static Optional<Long> uptime() {
    try {
      return Optional.of(
          Long.valueOf(Files.readString(Path.of("/proc/uptime")).split("\\.", 2)[0]));
    } catch (IOException | NumberFormatException _) {
      return Optional.empty();
    }
  }

  public boolean isOfThisBoot() {
    return bootId.isPresent() && bootId.equals(BootId.read());
  }

  public static ChecksummedFile<LastLeader> file(Path data) {
    return new ChecksummedFile<>(
        data.resolve(AgentDirectory.NAME).resolve("led.json"), LastLeader.class);
  }
}

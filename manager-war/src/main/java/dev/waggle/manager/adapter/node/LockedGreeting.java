package dev.waggle.manager.adapter.node;

import dev.waggle.model.id.NodeId;
import dev.waggle.node.host.BootId;
import dev.waggle.protocol.Epoch;
import java.time.Duration;
import java.util.Optional;

/**
 * The line of plain text that a manager sends on its cluster port while autolock keeps it locked.
 * It has no TLS key then, so the line is not authenticated.
 *
 * @param bootId the boot id of the manager's machine
 * @param epoch how often its swarm was recreated; empty while that must not be announced
 */
public record LockedGreeting(String bootId, Optional<Epoch> epoch) {
  private static final Duration TIMEOUT = Duration.ofMillis(500);

  /** Formats the greeting of the local node. */
  public static String of(NodeId node, Optional<Epoch> epoch) {
    return prefix(node)
        + BootId.read().orElse("")
        + epoch.map(current -> " " + current.count() + " " + current.nonce()).orElse("");
  }

  private static LockedGreeting parse(String text) {
    String[] words = text.split(" ", 3);
    return new LockedGreeting(
        words[0],
        words.length < 3
            ? Optional.empty()
            : Optional.of(new Epoch(Long.parseLong(words[1]), words[2])));
  }

  private static String prefix(NodeId node) {
    return "locked " + node.value() + " ";
  }

  /**
   * Reads a node's greeting. Blocks for a second at most.
   *
   * @param address host and port of its cluster port
   * @return empty unless the node reports that it is locked
   */
  public static Optional<LockedGreeting> read(NodeId node, String address) {
    return read(node, address, TIMEOUT);
  }

  /** Reads a node's greeting, with this timeout for connecting and again for reading. */
  public static Optional<LockedGreeting> read(NodeId node, String address, Duration timeout) {
    try {
      return Greetings.readAfter(prefix(node), address, timeout).map(LockedGreeting::parse);
    } catch (IllegalArgumentException _) {
      return Optional.empty();
    }
  }
}

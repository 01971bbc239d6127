package dev.waggle.manager.adapter.node;

import dev.waggle.dispatch.Epoch;
import dev.waggle.model.id.NodeId;
import dev.waggle.node.BootId;
import java.time.Duration;
import java.util.Optional;

/**
 * What a locked manager says to whoever connects to its cluster port. It has no key for TLS, so
 * this proves no more than a probe does.
 *
 * @param bootId of its machine
 * @param epoch of the swarm that it is in; empty while nobody may hear of that
 */
public record LockedGreeting(String bootId, Optional<Epoch> epoch) {
  private static final Duration PATIENCE = Duration.ofMillis(500);

  /** The greeting of that node on this machine. */
  public static String of(NodeId node, Optional<Epoch> epoch) {
    return prefix(node)
        + BootId.read().orElse("")
        + epoch.map(told -> " " + told.count() + " " + told.nonce()).orElse("");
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
   * Listens to a node; blocks for a second at most.
   *
   * @param address host and port of its cluster port
   * @return empty unless it says that it is locked
   */
  public static Optional<LockedGreeting> hear(NodeId node, String address) {
    return hear(node, address, PATIENCE);
  }

  /** The same, but waits so long for the connection, and again for the greeting. */
  public static Optional<LockedGreeting> hear(NodeId node, String address, Duration patience) {
    try {
      return Greetings.after(prefix(node), address, patience).map(LockedGreeting::parse);
    } catch (IllegalArgumentException e) {
      return Optional.empty();
    }
  }
}

package dev.waggle.manager.adapter.node;

import static java.nio.charset.StandardCharsets.US_ASCII;

import dev.waggle.dispatch.Epoch;
import dev.waggle.model.id.NodeId;
import java.io.IOException;
import java.net.Socket;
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
  private static final int MOST_BYTES = 256;

  /** The greeting of that node on this machine. */
  public static String of(NodeId node, Optional<Epoch> epoch) {
    return prefix(node)
        + Places.bootId()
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
   * @param address host and port of its cluster door
   * @return empty unless it says that it is locked
   */
  public static Optional<LockedGreeting> hear(NodeId node, String address) {
    return hear(node, address, PATIENCE);
  }

  /** The same, but waits so long for the connection, and again for the greeting. */
  public static Optional<LockedGreeting> hear(NodeId node, String address, Duration patience) {
    int millis = Math.toIntExact(patience.toMillis());
    try (Socket socket = new Socket()) {
      socket.connect(Addressing.socketAddress(address), millis);
      socket.setSoTimeout(millis);
      byte[] said = new byte[MOST_BYTES];
      // It comes in one packet. More reads would let a slow speaker keep this thread.
      int length = Math.max(0, socket.getInputStream().read(said));
      return Optional.of(new String(said, 0, length, US_ASCII))
          .filter(text -> text.startsWith(prefix(node)))
          .map(text -> parse(text.substring(prefix(node).length())));
    } catch (IOException | IllegalArgumentException e) {
      return Optional.empty();
    }
  }
}

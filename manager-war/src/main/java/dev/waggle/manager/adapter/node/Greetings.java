package dev.waggle.manager.adapter.node;

import static java.nio.charset.StandardCharsets.US_ASCII;

import dev.waggle.model.id.NodeId;
import java.io.IOException;
import java.net.Socket;
import java.time.Duration;
import java.util.Optional;

/** Reads the greeting, a line of unauthenticated plain text, of a node that cannot serve TLS. */
public final class Greetings {

  private static final Duration STARTING_TIMEOUT = Duration.ofSeconds(1);
  private static final int MAX_BYTES = 256;

  private Greetings() {}

  /**
   * Returns the node's boot id if it reports that it is starting. Blocks for two seconds at most.
   *
   * @param address the host and port to connect to
   */
  public static Optional<String> bootIdIfStarting(NodeId node, String address) {
    return readAfter("starting " + node.value() + " ", address, STARTING_TIMEOUT);
  }

  /**
   * Returns the greeting's text after the prefix; empty if there is no such greeting.
   *
   * @param timeout the timeout for connecting, and again for reading
   */
  static Optional<String> readAfter(String prefix, String address, Duration timeout) {
    int millis = Math.toIntExact(timeout.toMillis());
    try (Socket socket = new Socket()) {
      socket.connect(Addressing.socketAddress(address), millis);
      socket.setSoTimeout(millis);
      byte[] banner = new byte[MAX_BYTES];
      // The greeting fits into one packet. More reads would let a slow peer hold this thread.
      int length = Math.max(0, socket.getInputStream().read(banner));
      return Optional.of(new String(banner, 0, length, US_ASCII))
          .filter(text -> text.startsWith(prefix))
          .map(text -> text.substring(prefix.length()));
    } catch (IOException | IllegalArgumentException _) {
      return Optional.empty();
    }
  }
}

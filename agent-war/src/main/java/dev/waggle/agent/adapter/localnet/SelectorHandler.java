package dev.waggle.agent.adapter.localnet;

import java.io.Closeable;
import java.io.IOException;
import java.nio.channels.SelectionKey;
import org.jspecify.annotations.Nullable;

/** A handler of channels in the forwarder's selector. All calls hold the forwarder's lock. */
interface SelectorHandler {
  /** Handles a ready channel, including its I/O errors. Never blocks. */
  void onReady(SelectionKey key);

  /** Called periodically to check timeouts. {@code now} is {@link System#nanoTime}. */
  default void tick(long now) {}

  /** Closes its channels; may be repeated. */
  void close();

  static void close(@Nullable Closeable channel) {
    try {
      if (channel != null) {
        channel.close();
      }
    } catch (IOException _) {
      // The system frees the socket all the same.
    }
  }
}

package dev.waggle.agent.adapter.localnet;

import java.io.Closeable;
import java.io.IOException;
import java.nio.channels.SelectionKey;
import org.jspecify.annotations.Nullable;

/** Has channels that the forwarder waits on. All calls come under the forwarder's lock. */
interface Selected {
  /** One of its channels is ready. Never blocks, and deals with the channel's failure itself. */
  void ready(SelectionKey key);

  /** Some time has passed; {@code now} is {@link System#nanoTime}. */
  default void tick(long now) {}

  /** Closes its channels; may be repeated. */
  void close();

  static void close(@Nullable Closeable channel) {
    try {
      if (channel != null) {
        channel.close();
      }
    } catch (IOException e) {
      // The system frees the socket all the same.
    }
  }
}

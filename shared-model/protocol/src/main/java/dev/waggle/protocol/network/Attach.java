package dev.waggle.protocol.network;

import dev.waggle.model.id.NetworkId;
import java.util.Optional;

/**
 * Notifies the local agent that a standalone container is about to join a network.
 *
 * @param ip the address that it has or asks for
 */
public record Attach(String networkId, Optional<String> ip, Step step) {
  /** What the container is about to do. */
  public enum Step {
    /** The container is created, or connected while it is stopped. */
    CREATE,
    /** The container is connected while it runs. */
    CONNECT,
    START
  }

  public NetworkId network() {
    return new NetworkId(networkId);
  }
}

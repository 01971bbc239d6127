package dev.waggle.agent.core.lease;

import java.util.Optional;

/** The answer to a container that wants to join a network. */
public sealed interface AttachAnswer {
  /** The container may join. {@code ip} is empty if the engine chooses the address. */
  record Granted(Optional<String> ip) implements AttachAnswer {}

  /** The container may not join. {@code status} is the HTTP status for the client. */
  record Refused(int status, String message) implements AttachAnswer {}

  /** The leader has yet to answer. */
  record Waiting() implements AttachAnswer {}
}

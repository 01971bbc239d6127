package dev.waggle.agent.core.lease;

import java.util.Optional;

/** The answer to a container that wants to join a network. */
public sealed interface AttachAnswer {
  /**
   * It may join.
   *
   * @param ip empty if the engine is to choose
   */
  record Granted(Optional<String> ip) implements AttachAnswer {}

  /**
   * It may not.
   *
   * @param status of HTTP
   */
  record Refused(int status, String message) implements AttachAnswer {}

  /** The leader has yet to answer. */
  record Waiting() implements AttachAnswer {}
}

package dev.waggle.agent.core.network;

/** The host or its engine did not do what a network needs. The message is for the operator. */
public final class NetworkFailure extends RuntimeException {
  public NetworkFailure(String text) {
    super(text);
  }

  public NetworkFailure(String text, Throwable cause) {
    super(text, cause);
  }

  /** The message, never null. */
  public String text() {
    return String.valueOf(getMessage());
  }
}

package dev.waggle.manager.core.raft;

/** This member does not lead (in the asked term): the proposal is certainly not in the log. */
public final class NotLeaderException extends RuntimeException {
  private static final long serialVersionUID = 1L;

  public NotLeaderException(String message) {
    super(message, null, false, false);
  }
}

package dev.waggle.manager.core.raft;

/**
 * The local Raft log is unusable: damaged, incomplete, missing, or another member's. The member
 * must not vote again under its raft id; with other managers it fetches a fresh copy under a new
 * one. The message is one line that says what is wrong.
 */
public final class DamagedLogException extends RaftStartException {
  private static final long serialVersionUID = 1L;

  public DamagedLogException(String message) {
    super(message);
  }

  public DamagedLogException(String message, Throwable cause) {
    super(message, cause);
  }
}

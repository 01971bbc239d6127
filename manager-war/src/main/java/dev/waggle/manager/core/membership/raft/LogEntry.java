package dev.waggle.manager.core.membership.raft;

/**
 * One entry of the replicated log. Its bytes are never changed.
 *
 * @param term the term it was proposed in
 * @param payload as proposed, or a list of voters
 * @param internal whether it is Raft's own: {@link VoterHistory} reads it, no machine does
 */
public record LogEntry(long term, byte[] payload, boolean internal) {
  public LogEntry(long term, byte[] payload) {
    this(term, payload, false);
  }

  /** Of the payload, in bytes. */
  public int length() {
    return payload.length;
  }
}

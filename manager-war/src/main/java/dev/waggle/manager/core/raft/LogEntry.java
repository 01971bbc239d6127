package dev.waggle.manager.core.raft;

/**
 * One entry of the replicated log. Its bytes are never changed.
 *
 * @param term the term it was proposed in
 * @param payload as proposed, or a list of voters
 * @param internal whether it is for {@link VoterHistory} and not for the state machine
 */
public record LogEntry(long term, byte[] payload, boolean internal) {
  public LogEntry(long term, byte[] payload) {
    this(term, payload, false);
  }

  public int length() {
    return payload.length;
  }
}

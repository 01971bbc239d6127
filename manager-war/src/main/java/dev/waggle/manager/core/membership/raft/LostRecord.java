package dev.waggle.manager.core.membership.raft;

/**
 * The last record of a member's log, which it held and cannot read any more (R14).
 *
 * @param term of its entry; {@link #UNKNOWN} if nothing tells it
 * @param voters whether it was, or may have been, a list of voters
 * @param name by which the operator accepts the loss, once
 */
public record LostRecord(long index, long term, boolean voters, String name) {
  /** Later than any term. */
  public static final long UNKNOWN = Long.MAX_VALUE;

  /** Whether it is this one, noted by a start that was killed before it had cut the log. */
  public boolean isSameAs(LostRecord other) {
    return index == other.index && term == other.term;
  }

  /** Whether a log that ends there lacks it for certain: terms never go down in a log. */
  public boolean isBehind(long lastTerm, long lastIndex) {
    return term > lastTerm || (term == lastTerm && index > lastIndex);
  }
}

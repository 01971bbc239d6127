package dev.waggle.manager.core.raft;

/**
 * The last record of a member's log, which it held and cannot read any more ({@link RaftRules}
 * R14).
 *
 * @param term of its entry; {@link #UNKNOWN} if it cannot be determined
 * @param voters whether it was, or may have been, a list of voters
 * @param name the value for {@code --accept-cut}, valid for this loss only
 */
public record LostRecord(long index, long term, boolean voters, String name) {
  /** Later than any term. */
  public static final long UNKNOWN = Long.MAX_VALUE;

  /** Recognizes a loss recorded by an earlier start that crashed before truncating the log. */
  public boolean isSameAs(LostRecord other) {
    return index == other.index && term == other.term;
  }

  /** Whether this record comes after the end of that log, which therefore cannot contain it. */
  public boolean isAfter(long lastTerm, long lastIndex) {
    return term > lastTerm || (term == lastTerm && index > lastIndex);
  }
}

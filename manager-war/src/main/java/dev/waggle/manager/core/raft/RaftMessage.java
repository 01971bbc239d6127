package dev.waggle.manager.core.raft;

import java.util.List;
import java.util.Optional;

/** The messages between members of a group. Every answer carries the term that was checked. */
public sealed interface RaftMessage {
  long term();

  /**
   * Leader to member: entries after (prevIndex, prevTerm); without entries a heartbeat.
   *
   * @param round the newest round of ReadIndex ({@link RaftRules} R13); the answer repeats it
   */
  record Append(
      long term, long prevIndex, long prevTerm, List<LogEntry> entries, long commit, long round)
      implements RaftMessage {
    public Append {
      entries = List.copyOf(entries);
    }
  }

  /**
   * @param index if accepted, the match index; if refused, the highest that may still match
   */
  record AppendAnswer(long term, boolean accepted, long index, long round) implements RaftMessage {}

  /** Leader to member whose next entry is no longer in the log; answered like an append. */
  record InstallSnapshot(long term, StoredSnapshot snapshot) implements RaftMessage {}

  /**
   * @param term the candidate's term; in a pre-vote, the term that it would enter
   */
  record VoteRequest(long term, long lastTerm, long lastIndex, boolean preVote)
      implements RaftMessage {}

  /**
   * @param term the voter's own term
   * @param roundTerm the term that was asked for
   * @param lost the name of the record that the voter lost (R14), else empty
   * @param end where its undamaged log ends (R21), if it is asked for a pre-vote and has no leader
   */
  record VoteAnswer(
      long term,
      long roundTerm,
      boolean granted,
      boolean preVote,
      String lost,
      Optional<LogEnd> end)
      implements RaftMessage {}

  /** Term and index of a log's last entry. */
  record LogEnd(long term, long index) {}

  /** A leader steps down on purpose: followers need not wait. */
  record Resigned(long term) implements RaftMessage {}

  /** Member to leader: {@code voter} requests votes, and the sender reaches all members (R18). */
  record Unreached(long term, String voter) implements RaftMessage {}
}

package dev.waggle.manager.core.raft;

import java.util.List;
import java.util.Optional;

/**
 * The log of one member, with its term and vote. Every change but the commit index is durable when
 * the call returns; a change that fails throws, and so does each one after it. A call that violates
 * the {@link RaftRules} is a bug, and throws {@link AssertionError}.
 */
public interface RaftLog extends RaftRules.LogView {
  long currentTerm();

  /** The raft id that this member voted for in the current term. */
  Optional<String> vote();

  /** Stores term and vote atomically. The term never decreases, and a vote never changes. */
  void vote(long term, Optional<String> candidate);

  /** Sets the commit index, not durably. It never decreases or passes the last entry. */
  void commitIndex(long index);

  /** The entry at an index from {@link #base} + 1 to {@link #lastAppended}. */
  LogEntry entry(long index);

  /** Appends the entries atomically. {@code index} must be {@link #lastAppended} + 1. */
  void append(long index, List<LogEntry> entries);

  /** Deletes the entries from that index on, if there are any. */
  void truncateFrom(long index);

  Optional<StoredSnapshot> snapshot();

  /** The last index that the snapshot contains; 0 without one. */
  default long snapshotIndex() {
    return snapshot().map(StoredSnapshot::index).orElse(0L);
  }

  /** Writes a snapshot beforehand, on any thread, for {@link #compact}. */
  void stage(StoredSnapshot local);

  /** Commits the staged snapshot, and drops the entries up to {@code newBase}, which it covers. */
  void compact(StoredSnapshot local, long newBase);

  /**
   * Installs a leader's snapshot (R7). Later entries are kept if the local entry at its index has
   * the same term. Otherwise the log restarts after the snapshot.
   */
  void install(StoredSnapshot received);

  /** The last record, if this member held it once and cannot read it any more (R14). */
  Optional<LostRecord> lostRecord();

  /** Clears the lost record, once the log has been repaired from a leader. */
  void clearLost();

  /** Gives up the lost record, and logs that for the operator, with the clause {@code why}. */
  void abandonLost(String why);
}

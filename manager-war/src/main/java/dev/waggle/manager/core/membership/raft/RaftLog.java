package dev.waggle.manager.core.membership.raft;

import java.util.List;
import java.util.Optional;

/**
 * The log of one member, with its term and vote. Every change but the commit index is durable when
 * the call returns; a change that fails throws, and so does each one after it. What breaks a rule
 * of Raft is an {@link AssertionError}, since the caller holds the rules.
 */
public interface RaftLog extends RaftRules.LogView {
  long currentTerm();

  /** The raft id that this member voted for in the current term. */
  Optional<String> vote();

  /** Term and vote in one record. The term never goes down, a vote never changes. */
  void vote(long term, Optional<String> candidate);

  /** Not durable; never goes back and never beyond the last entry. */
  void commitIndex(long index);

  /** The entry at an index from {@link #base} + 1 to {@link #lastAppended}. */
  LogEntry entry(long index);

  /**
   * All of them or none.
   *
   * @param index that of the first one, the next after the last entry
   */
  void append(long index, List<LogEntry> entries);

  /** Drops the entry at that index and what follows; nothing if there is none. */
  void cutFrom(long index);

  Optional<StoredSnapshot> snapshot();

  /** The last index that the snapshot contains; 0 without one. */
  default long snapshotIndex() {
    return snapshot().map(StoredSnapshot::index).orElse(0L);
  }

  /** Writes a snapshot beforehand, on any thread, for {@link #compact}. */
  void stage(StoredSnapshot own);

  /**
   * Takes the staged snapshot of our own state; drops the entries up to {@code newBase}, at most
   * its index.
   */
  void compact(StoredSnapshot own, long newBase);

  /**
   * A leader's snapshot (R7): keeps what follows its index if our entry there has its term,
   * otherwise begins anew behind it.
   */
  void install(StoredSnapshot received);

  /** The last record, if this member held it once and cannot read it any more (R14). */
  Optional<LostRecord> lost();

  /** The log has matched a leader's: nothing is lost any more. */
  void lossSettled();

  /**
   * This member goes on without the lost record, and its operator is told.
   *
   * @param why half a sentence
   */
  void abandonLost(String why);
}

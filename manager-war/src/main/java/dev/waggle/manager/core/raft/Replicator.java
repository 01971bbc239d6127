package dev.waggle.manager.core.raft;

import java.util.List;
import java.util.Set;

/**
 * The part of Raft that the JGroups RAFT library does to a {@link Replica}: it sends and appends
 * entries, counts acknowledgements, commits, applies and installs snapshots. It is told who leads,
 * and gets only messages of the present term. Confined to the node's thread.
 */
public interface Replicator {
  /** Applies what the log knows to be committed; before any other call. */
  void load();

  /** Called when this member has won the current term. No member is reachable yet. */
  void becomeLeader();

  /** Stops leading. Also called after a failure, and on a member that does not lead. */
  void stepDown();

  /** On the leader: these members, voters and learners, get the log. */
  void setReachable(long now, Set<String> others);

  /** On the leader: sends, appends and fsyncs entries of its own term. */
  void append(long now, List<LogEntry> entries);

  /** On the leader: a reachable member has answered an append, a heartbeat or a snapshot. */
  void onAnswer(long now, String from, RaftMessage.AppendAnswer answer);

  /** On the leader: sends again what was not acknowledged in time. */
  void resend(long now);

  /** On the leader: the last index that a member is known to hold. */
  long matchIndex(String raftId);

  /**
   * On a follower: writes and answers, then applies what is committed.
   *
   * @return whether the append was accepted
   */
  boolean onAppend(String leader, RaftMessage.Append append);

  /** On a follower: installs the snapshot unless the log has its entries, and answers. */
  void install(String leader, StoredSnapshot snapshot);
}

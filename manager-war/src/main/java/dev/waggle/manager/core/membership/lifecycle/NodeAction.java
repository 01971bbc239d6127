package dev.waggle.manager.core.membership.lifecycle;

import dev.waggle.manager.core.state.ClusterState;
import dev.waggle.protocol.LockSetting;
import dev.waggle.protocol.NodeCredentials;
import dev.waggle.protocol.NodeIdentity;
import dev.waggle.protocol.RaftMembership;
import java.util.List;

/**
 * A change of this node's disk, ports or log. One runs at a time, and nothing is decided meanwhile.
 * A change of the disk is atomic, and durable when it returns.
 */
public sealed interface NodeAction {

  /** Marks a point in a flow at which crash tests can kill the process. */
  record Mark(Step step) implements NodeAction {}

  record SaveJoin(PendingJoin join) implements NodeAction {}

  /** Stores the first identity and certificate, and deletes the pending join. */
  record Install(NodeIdentity identity, NodeCredentials credentials, LockSetting lock)
      implements NodeAction {}

  record Save(NodeIdentity identity) implements NodeAction {}

  /** Stores the next certificate, and presents it from the next handshake on. */
  record SaveRenewed(NodeIdentity identity, NodeCredentials credentials) implements NodeAction {}

  /** Stores another role or raft id, and deletes the log with the same change. */
  record SaveRole(NodeIdentity identity, NodeCredentials credentials, LockSetting lock)
      implements NodeAction {}

  /** Deletes identity, keys and logs. */
  record Wipe() implements NodeAction {}

  /** Creates a log that begins with this state. */
  record WriteLog(String raftId, ClusterState state) implements NodeAction {}

  record SetLogAside() implements NodeAction {}

  /** Copies the closed log and this identity, for {@link PutLogBack}. */
  record CopyLog(NodeIdentity identity) implements NodeAction {}

  /** Restores log and identity from their copy, if there is one, and deletes the copy. */
  record PutLogBack() implements NodeAction {}

  record DropLogCopy() implements NodeAction {}

  /** Decrypts the node's keys. Fails if the unlock key is wrong. */
  record OpenKeys(String key) implements NodeAction {
    @Override
    public String toString() {
      return "OpenKeys[***]";
    }
  }

  /** Encrypts the keys on disk as the state's autolock setting says. A failure is a warning. */
  record FollowAutolock() implements NodeAction {}

  /**
   * Serves a random banner on the cluster and Raft ports, so the leader can verify the addresses.
   */
  record GreetAsJoining(PendingJoin join) implements NodeAction {}

  /** Serves a banner that tells other managers that this one is locked. A failure is a warning. */
  record GreetAsLocked(NodeIdentity identity) implements NodeAction {}

  record OpenClusterPort(NodeIdentity identity) implements NodeAction {}

  /** Fails with a {@code DamagedLogException} if the log must be replaced. */
  record StartLog(NodeIdentity identity, LogStart how) implements NodeAction {}

  /** Tells the open log where the managers are now. */
  record ConnectManagers(List<RaftMembership.Voter> voters) implements NodeAction {}

  record StopLog() implements NodeAction {}

  /**
   * Closes log and ports.
   *
   * @param staysManager whether the streams of swarm events stay open
   */
  record Close(boolean staysManager) implements NodeAction {}

  /** How to open the log on disk. */
  enum LogStart {
    /** This raft id may have voted, so a missing log is a damaged one. */
    EXISTING,
    EXISTING_OR_EMPTY,
    /** Opens the log as the only voter of a new group. */
    FORCED
  }
}

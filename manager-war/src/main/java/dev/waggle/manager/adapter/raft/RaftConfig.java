package dev.waggle.manager.adapter.raft;

import dev.waggle.manager.core.raft.RaftTuning;
import dev.waggle.model.id.ClusterId;
import dev.waggle.protocol.Epoch;
import io.soabase.recordbuilder.core.RecordBuilder;
import java.net.InetSocketAddress;
import java.nio.file.Path;
import java.util.List;
import java.util.Optional;
import javax.net.ssl.SSLContext;

/**
 * The configuration of one member of a Raft group.
 *
 * @param dir the log's directory, used by nothing else
 * @param raftId {@code <node id>.<n>}; one per log, never used again once the log is lost
 * @param voters the voters that the identity file lists: only this member after init, all others
 *     while it joins, and all once it votes
 * @param bind the advertised address and the Raft port; never a wildcard, never port 0
 * @param managers Raft addresses of all managers; this member's own may be missing
 * @param group the JGroups cluster name, from {@link #group}; members of other groups do not merge
 * @param tls both sides must show a manager's certificate; the context checks chain and role
 * @param acceptedLostRecord the name of the damaged log record that the operator agrees to lose
 *     (rule R14), or {@link #ANY_LOST_RECORD}
 * @param mayBeNew whether there may be no log yet: false for a member that has voted, which must
 *     not vote again with an empty log
 */
@RecordBuilder
public record RaftConfig(
    Path dir,
    String raftId,
    List<String> voters,
    InetSocketAddress bind,
    List<InetSocketAddress> managers,
    String group,
    Optional<SSLContext> tls,
    RaftTuning tuning,
    Optional<String> acceptedLostRecord,
    boolean mayBeNew)
    implements RaftConfigBuilder.With {
  /** The value of a bare {@code --accept-cut}, which is enough only for a sole voter. */
  public static final String ANY_LOST_RECORD = "true";

  public RaftConfig {
    voters = List.copyOf(voters);
    managers = List.copyOf(managers);
    if (bind.isUnresolved() || bind.getAddress().isAnyLocalAddress() || bind.getPort() == 0) {
      throw new IllegalArgumentException("bind: " + bind);
    }
    if (raftId.isEmpty() || voters.stream().distinct().count() != voters.size()) {
      throw new IllegalArgumentException("raftId: " + raftId + ", voters: " + voters);
    }
  }

  /**
   * Returns the group name for an epoch, which begins each time the swarm is recreated. Two epochs
   * may have the same number, but never the same name, so their members do not merge (R11).
   */
  public static String group(ClusterId swarm, Epoch epoch) {
    return "waggle-" + swarm + "-" + epoch;
  }

  boolean isLearner() {
    return !voters.contains(raftId);
  }

  boolean isSoleVoter() {
    return voters.equals(List.of(raftId));
  }
}

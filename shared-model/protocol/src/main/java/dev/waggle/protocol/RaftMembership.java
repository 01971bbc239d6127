package dev.waggle.protocol;

import dev.waggle.model.id.NodeId;
import dev.waggle.model.meta.Copies;
import io.soabase.recordbuilder.core.RecordBuilder;
import java.util.List;

/**
 * A manager's membership in the Raft group.
 *
 * @param raftId its member name, {@code <node id>.<n>}; never reused after its log was wiped
 * @param voters the group's voters, including this manager once it knows that it is admitted
 */
@RecordBuilder
public record RaftMembership(String raftId, List<Voter> voters)
    implements RaftMembershipBuilder.With {
  /** A voting member, with the host and port of its Raft port. */
  public record Voter(String raftId, String addr) {}

  public RaftMembership {
    voters = Copies.of(voters);
  }

  /** Returns the raft id for a node's n-th admission to the group. */
  public static String raftId(NodeId node, long n) {
    return node + "." + n;
  }

  public boolean includesSelf() {
    return voters.stream().anyMatch(voter -> voter.raftId().equals(raftId));
  }

  /** Whether this manager is the only voter, and so has the only copy of the state. */
  public boolean isAlone() {
    return voters.size() == 1 && includesSelf();
  }
}

package dev.waggle.manager.core.membership.cluster;

import java.util.Collection;
import java.util.List;
import java.util.Set;

/**
 * The current Raft voters and their reachability, as seen locally. Not replicated.
 *
 * @param voters raft ids of the newest configuration
 * @param reachable raft ids that answer, the leader's own included
 */
public record LogMembers(List<String> voters, Set<String> reachable) {
  public LogMembers {
    voters = List.copyOf(voters);
    reachable = Set.copyOf(reachable);
  }

  /** The value on a node that is not a Raft member. */
  public static final LogMembers NONE = new LogMembers(List.of(), Set.of());

  boolean isVoter(String raftId) {
    return voters.contains(raftId);
  }

  boolean isReachable(String raftId) {
    return reachable.contains(raftId);
  }

  /** Returns whether a majority of the remaining voters is reachable. */
  boolean hasQuorumWithout(Collection<String> leaving) {
    List<String> rest = voters.stream().filter(voter -> !leaving.contains(voter)).toList();
    long answering = rest.stream().filter(reachable::contains).count();
    return answering >= rest.size() / 2 + 1;
  }
}

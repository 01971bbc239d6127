package dev.waggle.manager.core.raft;

import java.util.List;

/**
 * The identity of a member: its raft id, the voters as its identity file lists them, its tuning.
 */
public record RaftMember(String raftId, List<String> voters, RaftTuning tuning) {
  public RaftMember {
    voters = List.copyOf(voters);
  }
}

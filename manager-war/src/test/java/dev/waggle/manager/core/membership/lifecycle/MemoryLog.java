package dev.waggle.manager.core.membership.lifecycle;

import dev.waggle.manager.core.membership.cluster.LogMembers;
import dev.waggle.manager.core.state.ClusterState;
import dev.waggle.model.id.NodeId;
import dev.waggle.protocol.RaftMembership;
import java.util.Optional;
import java.util.Set;

/** A log without entries. Only a lone voter leads it. */
final class MemoryLog implements OpenLog {
  private final RaftMembership raftMembership;
  private final MemoryNode node;

  MemoryLog(MemoryNode node, RaftMembership raftMembership) {
    this.node = node;
    this.raftMembership = raftMembership;
  }

  @Override
  public ClusterState state() {
    return node.state;
  }

  @Override
  public boolean leads() {
    return node.elected && raftMembership.isAlone();
  }

  @Override
  public boolean hasLeader() {
    return node.elected;
  }

  @Override
  public boolean isReachable(NodeId manager) {
    return false;
  }

  @Override
  public LogMembers members() {
    return new LogMembers(
        raftMembership.voters().stream().map(RaftMembership.Voter::raftId).toList(), Set.of());
  }

  @Override
  public boolean reachesQuorum() {
    return node.elected;
  }

  @Override
  public long lastTerm() {
    return 1;
  }

  @Override
  public long lastIndex() {
    return 1;
  }

  @Override
  public long highestEpoch() {
    return 0;
  }

  @Override
  public Optional<String> failure() {
    return node.logFailure;
  }

  @Override
  public Optional<String> lastEntryDamaged() {
    return Optional.empty();
  }
}

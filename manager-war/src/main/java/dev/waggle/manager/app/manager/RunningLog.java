package dev.waggle.manager.app.manager;

import dev.waggle.manager.core.membership.cluster.LogMembers;
import dev.waggle.manager.core.membership.lifecycle.OpenLog;
import dev.waggle.manager.core.state.ClusterState;
import dev.waggle.model.id.NodeId;
import java.util.Optional;

/** Adapts a running manager to the lifecycle's {@link OpenLog}. */
record RunningLog(ManagerRuntime manager) implements OpenLog {

  @Override
  public ClusterState state() {
    return manager.state();
  }

  @Override
  public boolean leads() {
    return manager.leads();
  }

  @Override
  public boolean hasLeader() {
    return manager.leader().isPresent();
  }

  @Override
  public boolean isReachable(NodeId other) {
    return manager.isReachable(other);
  }

  @Override
  public LogMembers members() {
    return manager.log();
  }

  @Override
  public boolean reachesQuorum() {
    return manager.group().status().reachesQuorum();
  }

  @Override
  public long lastTerm() {
    return manager.group().status().lastTerm();
  }

  @Override
  public long lastIndex() {
    return manager.group().status().lastIndex();
  }

  @Override
  public long highestEpoch() {
    return manager.control().highestEpoch();
  }

  @Override
  public Optional<String> failure() {
    return manager.failure();
  }

  @Override
  public Optional<String> lastEntryDamaged() {
    return manager.hasDamagedLog() ? Optional.of(manager.whyNoLeader()) : Optional.empty();
  }
}

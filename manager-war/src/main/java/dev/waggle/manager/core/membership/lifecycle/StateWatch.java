package dev.waggle.manager.core.membership.lifecycle;

import static dev.waggle.manager.core.membership.lifecycle.Flow.flow;

import dev.waggle.manager.core.membership.cluster.EpochRule;
import dev.waggle.manager.core.membership.lifecycle.NodeAction.ConnectManagers;
import dev.waggle.manager.core.membership.lifecycle.NodeAction.FollowAutolock;
import dev.waggle.manager.core.membership.lifecycle.NodeAction.Save;
import dev.waggle.manager.core.state.ClusterState;
import dev.waggle.protocol.NodeIdentity;
import dev.waggle.protocol.RaftMembership;
import java.time.Duration;
import java.util.List;
import java.util.stream.Stream;

/** Applies the cluster state locally: the list of managers, autolock, this node's removal. */
final class StateWatch implements Flows.Watch {
  /** State changes wake this watch. The period only serves to retry failures. */
  private static final Duration PERIOD = Duration.ofSeconds(5);

  private final LocalNode node;

  StateWatch(LocalNode node) {
    this.node = node;
  }

  @Override
  public Duration period() {
    return PERIOD;
  }

  @Override
  public Flow poll() {
    return node.facts().appliedState().map(this::apply).orElse(flow());
  }

  private Flow apply(ClusterState state) {
    NodeIdentity self = node.self();
    if (state.wasRemoved(self.nodeId())) {
      return EpochWatch.supersede(EpochRule.REMOVED);
    }
    ManagerList managerList = ManagerList.of(state);
    // A state that is still being copied may know fewer managers than the disk.
    List<RaftMembership.Voter> all =
        Stream.concat(
                managerList.voters().stream(), self.raftMember().orElseThrow().voters().stream())
            .distinct()
            .toList();
    Flow base = flow().run(new ConnectManagers(all)).run(new FollowAutolock());
    return managerList.applyTo(self).map(next -> base.run(new Save(next))).orElse(base);
  }
}

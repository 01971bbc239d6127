package dev.waggle.manager.core.membership.cluster;

import dev.waggle.manager.core.state.Draft;
import dev.waggle.manager.core.state.decision.DecisionContext;
import dev.waggle.model.id.NodeId;
import dev.waggle.model.object.Cluster;

/** Allocates the numbers of {@link RaftIds}, which are unique within a swarm. */
final class RaftNumbers {
  private RaftNumbers() {}

  static String next(Draft draft, Cluster cluster, NodeId node, DecisionContext context) {
    long number = cluster.bookkeeping().nextRaftNumber();
    draft.put(
        cluster
            .withBookkeeping(cluster.bookkeeping().withNextRaftNumber(number + 1))
            .withUpdatedAt(context.wallClock()));
    return RaftIds.of(node, number);
  }
}

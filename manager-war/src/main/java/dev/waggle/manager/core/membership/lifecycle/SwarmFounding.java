package dev.waggle.manager.core.membership.lifecycle;

import static dev.waggle.manager.core.membership.lifecycle.Flow.flow;

import dev.waggle.manager.core.membership.lifecycle.LocalNodeState.Founding;
import dev.waggle.manager.core.membership.lifecycle.LocalNodeState.Inactive;
import dev.waggle.manager.core.membership.lifecycle.LocalNodeState.Manager;
import dev.waggle.manager.core.membership.lifecycle.NodeAction.FollowAutolock;
import dev.waggle.manager.core.membership.lifecycle.NodeAction.WriteLog;
import dev.waggle.manager.core.state.ClusterState;
import dev.waggle.manager.core.state.decision.Command;
import dev.waggle.protocol.NodeIdentity;
import dev.waggle.protocol.NodeIdentity.Stage;
import dev.waggle.protocol.RaftMembership;
import java.util.List;

/**
 * {@code swarm init} and {@code waggle restore}: a log with one voter. After a failure the node is
 * in no swarm, as before.
 */
final class SwarmFounding {
  private SwarmFounding() {}

  static Flow begin(LocalNode node, NodeRequest.CreateSwarm request) {
    Preconditions.of(node).requireInactive();
    return flow()
        .enter(new Founding())
        .run(request.install())
        .mark(Step.IDENTITY_KEPT)
        .then(() ->
            request
                .restored()
                .map(state -> restore(node, state))
                .orElseGet(() -> init(node, request.commands())))
        .then(() -> NodeStart.markComplete(node))
        .enter(new Manager())
        .onFailure(failure -> undo(node).refuse(failure));
  }

  private static Flow init(LocalNode node, List<Command<?>> commands) {
    Flow flow = NodeStart.open(node.self());
    for (Command<?> command : commands) {
      flow = flow.then(() -> SoleLeadership.submit(node, command));
    }
    return flow.run(new FollowAutolock()).mark(Step.CLUSTER_WRITTEN);
  }

  private static Flow restore(LocalNode node, ClusterState state) {
    return flow()
        .run(new WriteLog(node.self().raftMember().orElseThrow().raftId(), state))
        .mark(Step.CLUSTER_WRITTEN)
        .then(() -> openAndLead(node));
  }

  static boolean isUnfinished(NodeIdentity self) {
    return self.stage() == Stage.ISSUED
        && self.raftMember().filter(RaftMembership::isAlone).isPresent();
  }

  /**
   * After a crash, keeps the swarm if its first entry exists. A locked one is discarded, because
   * nobody has received its unlock key.
   */
  static Flow resume(LocalNode node) {
    if (node.facts().isLocked()) {
      return undo(node);
    }
    return openAndLead(node)
        .then(() ->
            node.facts().appliedState().flatMap(ClusterState::cluster).isPresent()
                ? NodeStart.markComplete(node).enter(new Manager())
                : undo(node));
  }

  private static Flow openAndLead(LocalNode node) {
    return NodeStart.open(node.self()).then(() -> SoleLeadership.await(node));
  }

  private static Flow undo(LocalNode node) {
    return NodeStart.discard(node).enter(new Inactive());
  }
}

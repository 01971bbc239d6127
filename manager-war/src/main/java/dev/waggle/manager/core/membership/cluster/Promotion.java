package dev.waggle.manager.core.membership.cluster;

import dev.waggle.manager.core.state.ClusterState;
import dev.waggle.manager.core.state.Draft;
import dev.waggle.manager.core.state.decision.Decider;
import dev.waggle.manager.core.state.decision.DecisionContext;
import dev.waggle.manager.core.state.decision.UpgradeRule;
import dev.waggle.model.id.NodeId;
import dev.waggle.model.object.Node;
import dev.waggle.model.object.node.NodeState;
import dev.waggle.model.spec.Role;
import java.util.Optional;

/**
 * Gives a promoted worker the manager role and a raft id once it is Ready. The node then performs
 * the remaining steps itself, as in a join.
 */
public final class Promotion implements Decider {
  @Override
  public void decide(Draft draft, DecisionContext context) {
    for (NodeId id : draft.dirtyNodes()) {
      Optional<Node> node =
          draft
              .state()
              .nodes()
              .get(id)
              .filter(Promotion::isDue)
              .filter(due -> UpgradeRule.readsState(draft.state(), due.release()));
      node.ifPresent(worker -> promote(draft, worker, context));
    }
  }

  private static boolean isDue(Node node) {
    return node.spec().wantedRole() == Role.MANAGER
        && node.role() == Role.WORKER
        && node.status().state() == NodeState.READY;
  }

  private static void promote(Draft draft, Node worker, DecisionContext context) {
    ClusterState state = draft.state();
    state
        .cluster()
        .map(cluster -> RaftNumbers.next(draft, cluster, worker.id(), context))
        .ifPresent(raftId ->
            draft.put(
                worker
                    .withBookkeeping(
                        worker
                            .bookkeeping()
                            .withObservedRole(Role.MANAGER)
                            .withRaft(Optional.of(raftId), Optional.empty()))
                    .withUpdatedAt(context.wallClock())));
  }
}

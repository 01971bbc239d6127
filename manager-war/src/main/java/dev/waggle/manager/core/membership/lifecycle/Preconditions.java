package dev.waggle.manager.core.membership.lifecycle;

import static dev.waggle.manager.core.state.decision.RejectedException.unavailable;

import dev.waggle.manager.core.membership.cluster.LeaveRule;
import dev.waggle.manager.core.membership.cluster.LeaveRule.LeaverState;
import dev.waggle.manager.core.membership.cluster.LocalSwarm;
import dev.waggle.manager.core.membership.cluster.Rehearsals;
import dev.waggle.manager.core.state.decision.RejectedException;
import dev.waggle.model.id.NodeId;
import dev.waggle.model.object.Node;
import dev.waggle.model.spec.Role;
import dev.waggle.protocol.NodeIdentity;
import java.util.List;
import java.util.Optional;

/**
 * Refuses requests that the node's state does not allow, with Docker's messages. The request thread
 * checks first, to fail fast. The flow checks again when it starts.
 */
public record Preconditions(LocalStatus status, NodeFacts facts) {
  private static final String ALREADY_MEMBER =
      "This node is already part of a swarm. Use \"docker swarm leave\" to leave this swarm and"
          + " join another one.";

  static Preconditions of(LocalNode node) {
    return new Preconditions(node.status(), node.facts());
  }

  /** Refuses an init, join or restore unless the node is outside a swarm. */
  public void requireInactive() {
    if (status.describe(facts).state() != LocalSwarm.State.INACTIVE) {
      throw unavailable(ALREADY_MEMBER);
    }
  }

  public void requireMayForce() {
    if (facts.isLocked()) {
      throw unavailable(LocalSwarm.IS_LOCKED);
    }
    NodeIdentity self = status.identity().orElseThrow(() -> unavailable(LocalSwarm.IN_NO_SWARM));
    if (self.raftMember().isEmpty()) {
      throw unavailable(LocalSwarm.IS_WORKER);
    }
    if (self.rehearsal()) {
      throw new RejectedException(Rehearsals.refusal("it cannot become the real swarm"));
    }
  }

  public void requireMayLeave(boolean force) {
    Optional<String> refusal = LeaveRule.refusal(leaverState(), force);
    if (refusal.isPresent()) {
      throw unavailable(refusal.get());
    }
  }

  /** {@code docker node demote} returns seconds before the node has become a worker. */
  public boolean isBeingDemoted() {
    if (status.state() instanceof LocalNodeState.Switching switching) {
      return switching.next().raftMember().isEmpty();
    }
    return status
        .identity()
        .flatMap(self -> facts.appliedState().flatMap(state -> state.nodes().get(self.nodeId())))
        .filter(listed -> listed.spec().wantedRole() == Role.WORKER)
        .isPresent();
  }

  private LeaverState leaverState() {
    LocalSwarm local = status.describe(facts);
    if (local.state() == LocalSwarm.State.INACTIVE) {
      return new LeaveRule.Outside();
    }
    if (local.state() == LocalSwarm.State.LOCKED) {
      return new LeaveRule.Locked();
    }
    // A manager whose log does not open has data to lose all the same.
    return status.identity().flatMap(NodeIdentity::raftMember).isEmpty()
        ? new LeaveRule.Worker()
        : new LeaveRule.Manager(
            local.controlAvailable(),
            facts.log().filter(OpenLog::hasLeader).map(Preconditions::managers));
  }

  private static LeaveRule.Managers managers(OpenLog log) {
    List<NodeId> all =
        log.state().nodes().stream()
            .filter(node -> node.bookkeeping().raftId().isPresent())
            .map(Node::id)
            .toList();
    int reachable = (int) all.stream().filter(log::isReachable).count();
    return new LeaveRule.Managers(reachable, all.size() - reachable, true);
  }
}

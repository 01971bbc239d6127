package dev.waggle.manager.core.membership.lifecycle;

import dev.waggle.manager.core.membership.lifecycle.NodeQuery.RoleHint;
import dev.waggle.model.object.Node;
import dev.waggle.protocol.Fence;
import dev.waggle.protocol.NodeIdentity;
import dev.waggle.protocol.RaftMembership;
import java.util.Optional;
import java.util.stream.Stream;

/**
 * Detects the need to renew at once: a new role, or a new epoch (a restored or recreated swarm)
 * that may not list the current certificate. A manager sees both in its own state; any node learns
 * them from its agent.
 */
final class RenewalTriggers {
  private Optional<Fence> fence = Optional.empty();

  /** The last epoch of both agent and identity. The agent may still show it after rejoin --back. */
  private long lastSharedEpoch;

  void onAgentFence(Optional<Fence> highest, NodeIdentity self) {
    fence =
        highest.filter(
            agent -> self.raftMember().isEmpty() && agent.swarm().equals(self.clusterId()));
    if (fence.filter(agent -> agent.epoch() <= self.epoch().count()).isPresent()) {
      lastSharedEpoch = self.epoch().count();
    }
  }

  /** Returns a text that identifies the active triggers; empty if there are none. */
  Optional<String> of(LocalNode node, Optional<RoleHint> roleHint) {
    NodeIdentity self = node.self();
    Optional<Node> listed =
        node.facts().appliedState().flatMap(state -> state.nodes().get(self.nodeId()));
    return Stream.of(
            roleHint
                .filter(hint -> hint.role() != self.role())
                .map(hint -> "told " + hint.role() + " at " + hint.stamp()),
            followsLaterEpoch(self)
                ? fence.map(agent -> "follows " + agent.epoch())
                : Optional.<String>empty(),
            listed
                .filter(stored -> roleDiffers(stored, self))
                .map(stored -> "seen " + stored.role() + " " + stored.bookkeeping().raftId()),
            listed
                .filter(stored -> isUncertified(stored, self))
                .map(_ -> "not certified in " + self.epoch().count()))
        .flatMap(Optional::stream)
        .reduce((one, another) -> one + ", " + another);
  }

  /** Whether this is a worker that has not renewed in the epoch that its agent follows. */
  boolean followsLaterEpoch(NodeIdentity self) {
    return fence
        .filter(agent -> agent.epoch() > self.epoch().count() && agent.epoch() != lastSharedEpoch)
        .isPresent();
  }

  private static boolean roleDiffers(Node stored, NodeIdentity self) {
    Optional<String> claimed = stored.bookkeeping().raftId();
    return stored.role() != self.role()
        || (claimed.isPresent() && !claimed.equals(self.raftMember().map(RaftMembership::raftId)));
  }

  /** Whether this manager started the epoch, and still has a certificate from the previous one. */
  private static boolean isUncertified(Node stored, NodeIdentity self) {
    return self.raftMember().filter(RaftMembership::isAlone).isPresent()
        && stored.bookkeeping().certifiedEpoch().orElse(1) < self.epoch().count();
  }
}

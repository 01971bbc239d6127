package dev.waggle.manager.core.membership.lifecycle;

import static dev.waggle.manager.core.membership.lifecycle.Flow.flow;

import dev.waggle.manager.core.membership.cluster.SwarmMembership;
import dev.waggle.manager.core.membership.lifecycle.NodeQuery.AgentFence;
import dev.waggle.manager.core.membership.lifecycle.NodeQuery.AgentHoldsAnything;
import dev.waggle.manager.core.state.decision.RejectedException;
import dev.waggle.model.id.ClusterId;
import dev.waggle.protocol.Fence;
import dev.waggle.protocol.NodeIdentity;
import java.lang.System.Logger.Level;
import java.time.Duration;
import java.util.Optional;

/** Waits for the agent at the end of init, join and leave, by polling the agent's files. */
final class AgentWaits {
  private static final Duration POLL = Duration.ofMillis(25);

  /** Three default stop grace periods. A dead engine must not delay the response any longer. */
  private static final Duration CLEANUP_TIMEOUT = Duration.ofSeconds(30);

  private AgentWaits() {}

  static Flow awaitSession(LocalNode node, long deadline) {
    return flow()
        .ask(
            new AgentFence(),
            fence -> {
              Optional<ClusterId> swarm = node.facts().identity().map(NodeIdentity::clusterId);
              if (swarm.isPresent() && fence.map(Fence::swarm).equals(swarm)) {
                return flow();
              }
              return swarm.isEmpty() || node.isPast(deadline)
                  ? flow().fail(new RejectedException(SwarmMembership.JOIN_TIMEOUT))
                  : flow().pause(POLL).then(() -> awaitSession(node, deadline));
            });
  }

  /** Waits until tasks and networks are removed, so that stopping the node leaves nothing. */
  static Flow awaitCleanup(LocalNode node) {
    return awaitCleanup(node, node.deadlineIn(CLEANUP_TIMEOUT));
  }

  private static Flow awaitCleanup(LocalNode node, long deadline) {
    return flow()
        .ask(
            new AgentHoldsAnything(),
            hasLeftovers -> {
              if (!hasLeftovers || node.facts().identity().isPresent()) {
                return flow();
              }
              return node.isPast(deadline)
                  ? flow()
                      .log(
                          Level.WARNING,
                          "left the swarm, but tasks or networks are still being removed: keep this node running, or run waggle clean after it has stopped")
                  : flow().pause(POLL).then(() -> awaitCleanup(node, deadline));
            });
  }
}

package dev.waggle.manager.core.membership.lifecycle;

import dev.waggle.manager.core.membership.lifecycle.NodeAction.Install;
import dev.waggle.manager.core.membership.lifecycle.NodeAction.OpenKeys;
import dev.waggle.manager.core.state.ClusterState;
import dev.waggle.manager.core.state.decision.Command;
import dev.waggle.protocol.NodeIdentity;
import dev.waggle.protocol.NodeIdentity.Listeners;
import java.time.Duration;
import java.util.List;
import java.util.Optional;

/** What a client asks of this node. Each is answered once. */
public sealed interface NodeRequest {

  /**
   * {@code swarm init}, or {@code waggle restore}.
   *
   * @param restored the first state of a restored swarm
   * @param commands the first entries of a new swarm; each may be applied twice
   */
  record CreateSwarm(Install install, Optional<ClusterState> restored, List<Command<?>> commands)
      implements NodeRequest {}

  /** Answered when the node is a member and, as a manager, votes. */
  record Join(PendingJoin join) implements NodeRequest {}

  /**
   * {@code swarm init --force-new-cluster}.
   *
   * @param listeners present if the request names an address
   * @param autolock switches autolock on
   */
  record Force(Optional<Listeners> listeners, Optional<Command<?>> autolock)
      implements NodeRequest {}

  record Leave(boolean force) implements NodeRequest {}

  /** Answered when the keys are decrypted, before the log is opened. */
  record Unlock(OpenKeys key) implements NodeRequest {}

  /** Applies the autolock setting to the keys on disk. A failure only becomes a warning. */
  record ApplyAutolock() implements NodeRequest {}

  /** {@code waggle rejoin --back}: leaves a restored swarm, unless the identity has changed. */
  record GoBack(NodeIdentity expected, NodeIdentity next) implements NodeRequest {}

  /** Answered when the agent has had a session: then the node is listed as ready. */
  record AwaitSession(Duration timeout) implements NodeRequest {}

  /** Answered when a manager that has been demoted is a worker, or after half a minute. */
  record AwaitDemotion() implements NodeRequest {}

  /** Answered when the agent has removed its tasks and networks, or after half a minute. */
  record AwaitCleanHost() implements NodeRequest {}
}

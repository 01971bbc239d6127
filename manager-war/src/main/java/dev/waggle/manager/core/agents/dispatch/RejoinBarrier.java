package dev.waggle.manager.core.agents.dispatch;

import dev.waggle.manager.core.state.ClusterState;
import dev.waggle.manager.core.state.Rejection;
import dev.waggle.manager.core.state.slot.NodeConditions;
import dev.waggle.model.id.NodeId;
import dev.waggle.model.object.Cluster;
import dev.waggle.model.object.Node;
import dev.waggle.protocol.AgentMessage.Hello;
import java.util.HashSet;
import java.util.Set;

/**
 * The rule that the nodes of a restored swarm rejoin together. A node that rejoins stops the
 * containers that are newer than the backup, and nothing replaces them before the last node is
 * back. So each node leaves its containers alone until all have connected. Confined to the control
 * thread.
 */
final class RejoinBarrier {
  static final Rejection WAIT =
      Rejection.unavailable(
          "the swarm was restored, and waits for other nodes: docker info on the manager names them");

  static final Rejection ORIGINAL_RUNNING =
      Rejection.unavailable(
          "this manager was restored from a backup of a swarm that still ran, and takes a node only after \"waggle rejoin\" on it. Or restore again");

  private final Set<NodeId> readyToRejoin = new HashSet<>();

  /**
   * Whether to refuse the node because the swarm from which the backup came was seen running. A
   * hello without an epoch only means that the node cannot reach its managers; after {@code waggle
   * rejoin} it names this epoch. The refusal also hides from a node that it was removed here.
   */
  static boolean belongsToOriginal(ClusterState state, Hello hello) {
    return hello.epoch().isEmpty()
        && state
            .cluster()
            .flatMap(swarm -> swarm.bookkeeping().restoration())
            .flatMap(Cluster.Restoration::originalManager)
            .isPresent()
        && state
            .nodes()
            .get(hello.nodeId())
            .map(node -> NodeConditions.missesRestore(state, node))
            .orElse(true);
  }

  /** Records that the node is ready to rejoin, and returns whether it may do so now. */
  boolean admits(ClusterState state, Node node) {
    if (!NodeConditions.mustRejoin(node)) {
      return true;
    }
    readyToRejoin.add(node.id());
    return state.nodes().stream()
        .filter(NodeConditions::mustRejoin)
        .map(Node::id)
        .allMatch(readyToRejoin::contains);
  }
}

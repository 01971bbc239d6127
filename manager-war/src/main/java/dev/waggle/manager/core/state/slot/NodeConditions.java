package dev.waggle.manager.core.state.slot;

import dev.waggle.manager.core.state.ClusterState;
import dev.waggle.model.id.NodeId;
import dev.waggle.model.meta.FrozenText;
import dev.waggle.model.object.Cluster;
import dev.waggle.model.object.Node;
import dev.waggle.model.object.Task;
import dev.waggle.model.object.node.Impairment;
import dev.waggle.model.object.node.NodeState;
import dev.waggle.model.spec.Availability;
import java.util.Optional;

/**
 * Decides from a node's status whether its tasks may stay. Only the stored state counts: a node
 * that merely has no session keeps its tasks.
 */
public final class NodeConditions {

  private NodeConditions() {}

  /** While its node restarts or is cut off, a task may have changed since its last report. */
  public static boolean isHeard(ClusterState state, Task task) {
    return task.nodeId()
        .flatMap(state.nodes()::get)
        .filter(node -> node.status().state() == NodeState.READY && !isStarting(node))
        .isPresent();
  }

  /** Whether the node must rejoin after a restore. It may have unknown tasks and addresses. */
  public static boolean mustRejoin(Node node) {
    return FrozenText.NODE_AWAITED.is(node.status().message());
  }

  /**
   * Whether the node has not rejoined since the swarm was restored. A Down node counts as rejoined
   * if its certificate was issued after the restore.
   */
  public static boolean missesRestore(ClusterState state, Node node) {
    Optional<Cluster.Bookkeeping> restored =
        state
            .cluster()
            .map(Cluster::bookkeeping)
            .filter(cluster -> cluster.restoration().isPresent());
    return restored.isPresent()
        && (mustRejoin(node)
            || node.status().state() == NodeState.DOWN
                && !hasLeft(state, node.id())
                && node.bookkeeping().certifiedEpoch().orElse(0) != restored.get().epoch());
  }

  /** Whether the node has neither left nor missed the last restore. */
  public static boolean isMember(ClusterState state, Node node) {
    return !hasLeft(state, node.id()) && !missesRestore(state, node);
  }

  /** Whether the node was killed and has announced that it is starting again. */
  public static boolean isStarting(Node node) {
    return FrozenText.NODE_STARTING.is(node.status().message());
  }

  /** Whether the node is Down or removed, so that the state of its tasks is unknown. */
  public static boolean isLost(ClusterState state, NodeId node) {
    Optional<Node> found = state.nodes().get(node);
    return found.isEmpty() || found.get().status().state() == NodeState.DOWN;
  }

  /** Whether the node's tasks get traffic only where their service has no better ones. */
  public static boolean isSuspect(Node node) {
    Impairment impairment = Impairment.of(node);
    return impairment.engineUnreachable()
        || impairment.lastTable().isPresent()
        || node.status().state() == NodeState.DISCONNECTED;
  }

  /** Whether the node has left the swarm. It stops its tasks, but does not report their end. */
  public static boolean hasLeft(ClusterState state, NodeId node) {
    return state
        .nodes()
        .get(node)
        .filter(found -> found.status().state() == NodeState.DOWN)
        .filter(found -> FrozenText.NODE_LEFT.is(found.status().message()))
        .isPresent();
  }

  /** Whether the node's tasks must be replaced: it is lost or drained, not merely paused. */
  public static boolean losesTasks(ClusterState state, NodeId node) {
    return isLost(state, node)
        || state
            .nodes()
            .get(node)
            .filter(found -> found.spec().availabilityOrDefault() == Availability.DRAIN)
            .isPresent();
  }

  public static boolean isShuttingDown(ClusterState state, NodeId node) {
    return FrozenText.NODE_SHUTTING_DOWN.is(
        state.nodes().get(node).flatMap(found -> found.status().message()));
  }
}

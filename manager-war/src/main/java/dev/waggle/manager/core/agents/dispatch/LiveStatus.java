package dev.waggle.manager.core.agents.dispatch;

import dev.waggle.manager.core.state.ClusterState;
import dev.waggle.model.id.NodeId;
import dev.waggle.model.meta.FrozenText;
import dev.waggle.model.object.Node;
import dev.waggle.model.object.node.NodeState;
import dev.waggle.model.object.node.NodeStatus;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.stream.Collectors;

/** A node's live status, which the leader displays but does not store. */
public record LiveStatus(NodeState state, String message) {
  /** Returns false if the node is Ready and only notes that its networks are in local mode. */
  public boolean isProblem() {
    return state != NodeState.READY || !FrozenText.LOCAL_MODE.is(message);
  }

  public static boolean isReady(Map<NodeId, LiveStatus> statuses, NodeId node) {
    LiveStatus status = statuses.get(node);
    return status == null || status.state() == NodeState.READY;
  }

  /** Returns the stored status, overridden by this state and message. */
  public NodeStatus applyTo(NodeStatus stored) {
    return stored.withState(state).withMessage(message);
  }

  /** Warns of containers left on a node's engine by a Down node, such as its former identity. */
  static Optional<LiveStatus> leftoverWarning(ClusterState state, List<NodeId> others) {
    List<Node> down =
        others.stream()
            .flatMap(id -> state.nodes().get(id).stream())
            .filter(other -> other.status().state() == NodeState.DOWN)
            .toList();
    String names = down.stream().map(n -> n.id().value()).collect(Collectors.joining(", "));
    return down.isEmpty()
        ? Optional.empty()
        : Optional.of(
            new LiveStatus(
                NodeState.READY,
                "its Docker Engine still has containers of a node that is down ("
                    + names
                    + "); remove that node to remove them"));
  }
}

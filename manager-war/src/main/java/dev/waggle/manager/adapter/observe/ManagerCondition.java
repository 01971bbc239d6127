package dev.waggle.manager.adapter.observe;

import dev.waggle.manager.core.cluster.LocalSwarm;
import dev.waggle.manager.core.dispatch.ShownStatus;
import dev.waggle.manager.core.raft.RaftStatus;
import dev.waggle.manager.core.state.ClusterState;
import dev.waggle.model.id.NodeId;
import dev.waggle.model.object.Node;
import dev.waggle.model.object.NodeState;
import dev.waggle.model.task.TaskState;
import java.util.Map;
import java.util.Optional;

/**
 * The condition of this node's manager at one moment. It is local knowledge, so monitoring gets an
 * answer without a leader.
 *
 * @param local this node's part in its swarm
 * @param log the status of the Raft log; empty if none is open
 * @param state this manager's copy of the state; empty if no log is open
 * @param shown on the leader, the node states that {@code docker node ls} shows instead of the
 *     stored ones
 */
public record ManagerCondition(
    LocalSwarm local,
    Optional<RaftStatus> log,
    Optional<ClusterState> state,
    Map<NodeId, ShownStatus> shown) {

  /**
   * Why this manager's log has stopped, or could not be opened. A lost quorum or a lock is no
   * failure: a restart would not help.
   */
  Optional<String> failure() {
    if (log.isPresent()) {
      return log.get().failure();
    }
    return local.state() == LocalSwarm.State.ERROR && isListedAsManager()
        ? Optional.of(local.error())
        : Optional.empty();
  }

  private boolean isListedAsManager() {
    Optional<String> self = local.nodeId().map(NodeId::value);
    return local.managers().stream().anyMatch(one -> self.equals(Optional.of(one.nodeId())));
  }

  boolean leads() {
    return failure().isEmpty()
        && log.filter(status -> status.role() == RaftStatus.Role.LEADER).isPresent();
  }

  long term() {
    return log.map(RaftStatus::term).orElse(0L);
  }

  long nodes(NodeState wanted) {
    return state.map(all -> all.nodes().stream().filter(n -> of(n) == wanted).count()).orElse(0L);
  }

  private NodeState of(Node node) {
    ShownStatus instead = shown.get(node.id());
    return instead == null ? node.status().state() : instead.state();
  }

  long tasks(TaskState wanted) {
    return state
        .map(all -> all.tasks().stream().filter(task -> task.status().state() == wanted).count())
        .orElse(0L);
  }
}

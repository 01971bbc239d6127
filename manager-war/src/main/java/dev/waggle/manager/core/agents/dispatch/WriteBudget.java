package dev.waggle.manager.core.agents.dispatch;

import dev.waggle.manager.core.state.ClusterState;
import dev.waggle.manager.core.state.Rejection;
import dev.waggle.model.id.NodeId;
import dev.waggle.protocol.AgentMessage.Statuses;
import java.util.HashMap;
import java.util.Map;
import java.util.Optional;

/**
 * How often each node may make the leader write: a token bucket for each, and one for all that are
 * not in the state. A task's step to a later state is free and earns a token, because the managers
 * decide how many tasks there are. Soft; touched by the control thread only.
 */
public final class WriteBudget {

  /** The answer while the budget is empty. Agents of every version try again. */
  public static final Rejection SPENT =
      Rejection.unavailable("this node has sent too many changes: try again in a second");

  static final int BURST = 2_000;
  static final int PER_SECOND = 5;

  /** Only for what keeps a node in the swarm, so that its other writes cannot lock it out. */
  static final int RESERVE = 50;

  private static final long TOKEN_MILLIS = 1_000 / PER_SECOND;

  /** When each bucket is full again, in cluster time. */
  private final Map<Optional<NodeId>, Long> fullAt = new HashMap<>();

  /** What a write is for. */
  public enum Cost {
    SESSION(1, 0),
    RENEWAL(10, 0),
    /** A status that changes no state, a report on networks, anything else. */
    CHANGE(1, RESERVE);

    private final int tokens;
    private final int leaves;

    Cost(int tokens, int leaves) {
      this.tokens = tokens;
      this.leaves = leaves;
    }
  }

  /** Takes the cost from the node's bucket, or nothing and says false. */
  public boolean spend(ClusterState state, NodeId node, Cost cost, long nowMillis) {
    Optional<NodeId> bucket = Optional.of(node).filter(state.nodes()::contains);
    long next =
        Math.max(nowMillis, fullAt.getOrDefault(bucket, nowMillis)) + cost.tokens * TOKEN_MILLIS;
    if (next - nowMillis > (BURST - cost.leaves) * TOKEN_MILLIS) {
      return false;
    }
    fullAt.put(bucket, next);
    if (fullAt.size() > state.nodes().size() + 1) {
      fullAt.keySet().removeIf(key -> key.filter(id -> !state.nodes().contains(id)).isPresent());
    }
    return true;
  }

  /** Pays for the log entry of a report, unless a task takes a step in it. */
  boolean admits(ClusterState state, NodeId node, Statuses statuses, long nowMillis) {
    return StatusIngest.hasStep(state, node, statuses.updates())
        || spend(
            state, node, statuses.farewell().isPresent() ? Cost.SESSION : Cost.CHANGE, nowMillis);
  }

  void earn(NodeId node) {
    fullAt.computeIfPresent(Optional.of(node), (key, millis) -> millis - TOKEN_MILLIS);
  }
}

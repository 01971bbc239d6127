package dev.waggle.manager.core.agents.dispatch;

import dev.waggle.manager.core.state.ClusterState;
import dev.waggle.manager.core.state.Rejection;
import dev.waggle.model.id.NodeId;
import dev.waggle.protocol.AgentMessage.Statuses;
import java.util.HashMap;
import java.util.Map;
import java.util.Optional;

/**
 * Limits the writes that each node can cause. Each node has a token bucket, and unknown nodes share
 * one. Advancing a task's state is free and earns a token, because the managers control the number
 * of tasks. Not replicated; confined to the control thread.
 */
public final class WriteBudget {

  /** The answer while the budget is empty. Agents of every version try again. */
  public static final Rejection EXHAUSTED =
      Rejection.unavailable("this node has sent too many changes: try again in a second");

  static final int BURST = 2_000;
  static final int PER_SECOND = 5;

  /** Tokens reserved for sessions and renewals, so that other writes cannot lock a node out. */
  static final int RESERVE = 50;

  private static final long TOKEN_MILLIS = 1_000 / PER_SECOND;

  /** When each bucket is full again, in cluster time. */
  private final Map<Optional<NodeId>, Long> fullAt = new HashMap<>();

  public enum Cost {
    SESSION(1, 0),
    RENEWAL(10, 0),
    /** Any other write, such as a network report or a task status with an unchanged state. */
    CHANGE(1, RESERVE);

    private final int tokens;
    private final int reserve;

    Cost(int tokens, int reserve) {
      this.tokens = tokens;
      this.reserve = reserve;
    }
  }

  /** Takes the cost from the node's bucket. If it has too few tokens, returns false. */
  public boolean spend(ClusterState state, NodeId node, Cost cost, long nowMillis) {
    Optional<NodeId> bucket = Optional.of(node).filter(state.nodes()::contains);
    long next =
        Math.max(nowMillis, fullAt.getOrDefault(bucket, nowMillis)) + cost.tokens * TOKEN_MILLIS;
    if (next - nowMillis > (BURST - cost.reserve) * TOKEN_MILLIS) {
      return false;
    }
    fullAt.put(bucket, next);
    if (fullAt.size() > state.nodes().size() + 1) {
      fullAt.keySet().removeIf(key -> key.filter(id -> !state.nodes().contains(id)).isPresent());
    }
    return true;
  }

  /** Charges for a report's log entry, unless the report advances a task's state. */
  boolean admits(ClusterState state, NodeId node, Statuses statuses, long nowMillis) {
    return StatusIngest.advancesState(state, node, statuses.updates())
        || spend(
            state, node, statuses.stopNotice().isPresent() ? Cost.SESSION : Cost.CHANGE, nowMillis);
  }

  void earn(NodeId node) {
    fullAt.computeIfPresent(Optional.of(node), (_, millis) -> millis - TOKEN_MILLIS);
  }
}

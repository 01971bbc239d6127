package dev.waggle.manager.core.state.decision;

import java.time.Instant;

/**
 * The time and the ids that the leader supplies to a round. Decisions are deterministic: equal
 * states and contexts give equal results.
 */
public interface DecisionContext {
  /** Cluster time in milliseconds: the only clock that a decider compares. Never goes back. */
  long clusterMillis();

  /** The wall clock, for display only ({@code CreatedAt}, {@code Status.Timestamp}). */
  Instant wallClock();

  /** Returns a new object id: 25 characters {@code [0-9a-z]}. */
  String freshId();

  /** The deciding node's id, for {@code appliedBy} and messages. */
  String leaderNode();
}

package dev.waggle.manager.core.agents.dispatch;

import dev.waggle.manager.core.agents.logs.LogSettings;
import dev.waggle.manager.core.deciders.update.EarlyCheckRule;
import dev.waggle.manager.core.state.ClusterState;
import dev.waggle.model.id.NodeId;
import dev.waggle.protocol.ManagerMessage;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.TreeSet;

/**
 * Produces one session's assignments: the complete set first, then numbered increments. Confined to
 * one thread. Each state passed in must be at least as new as the previous one.
 */
public final class AssignmentFeed {
  private final NodeId node;
  private final long term;
  private final EarlyCheckRule earlyCheckRule;
  private final Set<NodeId> sentRemovals = new TreeSet<>();
  private ClusterState lastSent;
  private long sequence;

  /**
   * @param term the Raft term in which the session was opened
   * @param earlyCheckRule shared by all feeds of the thread
   */
  public AssignmentFeed(NodeId node, long term, EarlyCheckRule earlyCheckRule) {
    this.earlyCheckRule = earlyCheckRule;
    this.node = node;
    this.term = term;
    this.lastSent = ClusterState.empty();
  }

  /** Returns the complete set. The state must include the entry that opened the session. */
  public ManagerMessage.Complete completeSet(ClusterState state) {
    lastSent = state;
    return new ManagerMessage.Complete(
        AssignmentPlanner.completeSet(state, node, term, ++sequence, earlyCheckRule));
  }

  /**
   * Returns the message for a later state, if any. A removed node gets only a removal notice. A new
   * epoch starts with a complete set, because the agent may have refused the previous one, and
   * increments would not fill the gap. Only a complete set has the rules for logs.
   */
  public Optional<ManagerMessage> next(ClusterState state) {
    if (!state.nodes().contains(node)) {
      return Optional.of(AssignmentPlanner.removalNotice(state, term));
    }
    if (!epoch(state).equals(epoch(lastSent)) || hasNewLogRules(state)) {
      return Optional.of(completeSet(state));
    }
    Optional<ManagerMessage> message =
        AssignmentPlanner.diff(lastSent, state, node, term, sequence + 1, earlyCheckRule)
            .map(ManagerMessage.Incremental::new);
    message.ifPresent(_ -> sequence++);
    lastSent = state;
    return message;
  }

  private boolean hasNewLogRules(ClusterState state) {
    return !state.cluster().equals(lastSent.cluster())
        && !LogSettings.of(state).equals(LogSettings.of(lastSent));
  }

  private static Optional<Long> epoch(ClusterState state) {
    return state.cluster().map(cluster -> cluster.bookkeeping().epoch());
  }

  /**
   * Returns a message that names the removed nodes among these. Each node is reported once.
   *
   * @param colocated other nodes that have containers on this agent's engine
   */
  public Optional<ManagerMessage> removalNotice(ClusterState state, List<NodeId> colocated) {
    List<NodeId> removed =
        colocated.stream()
            .filter(other -> !other.equals(node))
            .filter(other -> state.wasRemoved(other))
            .filter(sentRemovals::add)
            .toList();
    return removed.isEmpty()
        ? Optional.empty()
        : Optional.of(new ManagerMessage.NodesGone(AssignmentPlanner.fence(state, term), removed));
  }

  public long sequence() {
    return sequence;
  }
}

package dev.waggle.manager.core.agents.dispatch;

import dev.waggle.manager.core.state.Draft;
import dev.waggle.manager.core.state.decision.DecisionContext;
import dev.waggle.manager.core.state.slot.NodeConditions;
import dev.waggle.model.id.NodeId;
import dev.waggle.model.meta.FrozenText;
import dev.waggle.model.object.node.NodeState;
import dev.waggle.protocol.AgentMessage;
import dev.waggle.protocol.StopNotice;
import java.util.Optional;
import java.util.OptionalLong;

/** Marks a node Down or Disconnected, after a timeout or its stop notice. */
public final class NodeDeparture {
  private NodeDeparture() {}

  /**
   * Handles a stop notice. A node that only stops keeps its tasks and becomes {@code Disconnected}.
   */
  static void onStopNotice(
      Draft draft, NodeId node, AgentMessage.Statuses report, DecisionContext context) {
    if (report.stopNotice().equals(Optional.of(StopNotice.LEAVING))) {
      markDown(draft, node, FrozenText.NODE_LEFT.text(), context);
    } else if (report.stopNotice().isPresent()
        && !NodeConditions.isShuttingDown(draft.state(), node)) {
      String reason =
          report.shutdown().orElse(false)
              ? FrozenText.NODE_SHUTTING_DOWN.text()
              : "the node was stopped, its tasks run on";
      write(draft, node, NodeState.DISCONNECTED, reason, context);
    }
  }

  /** Marks a node as starting. It gets the same timeout as a stopped node. */
  static void markStarting(Draft draft, NodeId node, DecisionContext context) {
    write(draft, node, NodeState.DISCONNECTED, FrozenText.NODE_STARTING.text(), context);
  }

  /** Marks a node Down, unless it already is. */
  public static void markDown(Draft draft, NodeId node, String reason, DecisionContext context) {
    write(draft, node, NodeState.DOWN, reason, context);
  }

  private static void write(
      Draft draft, NodeId id, NodeState state, String reason, DecisionContext context) {
    draft.state().nodes().get(id).stream()
        .filter(node -> node.status().state() != NodeState.DOWN)
        .map(node ->
            node.withStatus(node.status().withState(state).withMessage(reason))
                .withBookkeeping(
                    node.bookkeeping()
                        .withDownSinceMillis(OptionalLong.of(context.clusterMillis()))
                        .withDownAt(
                            state == NodeState.DOWN
                                ? Optional.of(context.wallClock())
                                : Optional.empty()))
                .withUpdatedAt(context.wallClock()))
        .forEach(draft::put);
  }
}

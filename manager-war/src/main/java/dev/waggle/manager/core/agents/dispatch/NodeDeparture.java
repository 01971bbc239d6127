package dev.waggle.manager.core.agents.dispatch;

import dev.waggle.manager.core.state.Draft;
import dev.waggle.manager.core.state.decision.DecisionContext;
import dev.waggle.manager.core.state.slot.NodeStanding;
import dev.waggle.model.id.NodeId;
import dev.waggle.model.object.node.NodeState;
import dev.waggle.protocol.AgentMessage;
import dev.waggle.protocol.Farewell;
import java.util.Optional;
import java.util.OptionalLong;

/** Writes that a node is away: by its own word, or by the leader's judgement. */
public final class NodeDeparture {
  private NodeDeparture() {}

  /**
   * One that only stops keeps its tasks: it is {@code Disconnected}, a state that older managers
   * know, too, and treat as any node that they do not hear.
   */
  static void take(Draft draft, NodeId node, AgentMessage.Statuses said, DecisionContext context) {
    if (said.farewell().equals(Optional.of(Farewell.LEAVING))) {
      down(draft, node, NodeStanding.LEFT, context);
    } else if (said.farewell().isPresent() && !NodeStanding.shutsDown(draft.state(), node)) {
      String reason =
          said.shutdown().orElse(false)
              ? NodeStanding.SHUTTING_DOWN
              : "the node was stopped, its tasks run on";
      write(draft, node, NodeState.DISCONNECTED, reason, context);
    }
  }

  /** One that is starting is waited for like one that was stopped. */
  static void starting(Draft draft, NodeId node, DecisionContext context) {
    write(draft, node, NodeState.DISCONNECTED, NodeStanding.STARTING, context);
  }

  /** One that is Down already stays as it is. */
  public static void down(Draft draft, NodeId node, String reason, DecisionContext context) {
    write(draft, node, NodeState.DOWN, reason, context);
  }

  private static void write(
      Draft draft, NodeId id, NodeState state, String reason, DecisionContext context) {
    draft.state().nodes().get(id).stream()
        .filter(node -> node.status().state() != NodeState.DOWN)
        .map(
            node ->
                node.withStatus(node.status().withState(state).withMessage(reason))
                    .withBookkeeping(
                        node.bookkeeping()
                            .withDownSinceMillis(OptionalLong.of(context.clusterMillis())))
                    .withUpdatedAt(context.wallClock()))
        .forEach(draft::put);
  }
}

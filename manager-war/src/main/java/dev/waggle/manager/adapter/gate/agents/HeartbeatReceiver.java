package dev.waggle.manager.adapter.gate.agents;

import dev.waggle.manager.core.agents.dispatch.Dispatcher.HeartbeatResult;
import dev.waggle.model.id.NodeId;
import dev.waggle.protocol.AgentMessage.Heartbeat;
import dev.waggle.protocol.SessionId;
import java.util.function.Consumer;

/** The receiver of the agents' heartbeats. Thread-safe; no call blocks. */
@FunctionalInterface
public interface HeartbeatReceiver {

  /**
   * Receives a heartbeat of the authenticated node. Calls {@code answer} once, on any thread, or
   * never if this manager shuts down.
   */
  void receive(
      NodeId node, SessionId session, Heartbeat heartbeat, Consumer<HeartbeatResult> answer);

  /**
   * Receives a heartbeat that needs no answer.
   *
   * @param hasNews whether the heartbeat reports a change, for which the leader must wake up
   * @return false if this manager does not lead
   */
  default boolean receiveOneWay(
      NodeId node, SessionId session, Heartbeat heartbeat, boolean hasNews) {
    receive(node, session, heartbeat, _ -> {});
    return true;
  }

  /** The node has offered a connection without log searches, so it is older than 0.6. */
  default void onOldOffer(NodeId node) {}
}

package dev.waggle.manager.adapter.gate.agents;

import dev.waggle.dispatch.AgentMessage.Heartbeat;
import dev.waggle.dispatch.SessionId;
import dev.waggle.manager.core.dispatch.Dispatcher.Heard;
import dev.waggle.model.id.NodeId;
import java.util.function.Consumer;

/** The receiver of the agents' heartbeats. Thread-safe; the call does not block. */
@FunctionalInterface
public interface HeartbeatReceiver {

  /**
   * @param node whose certificate came with it
   * @param answer told once, on any thread; never, if this manager ends
   */
  void take(NodeId node, SessionId session, Heartbeat beat, Consumer<Heard> answer);
}

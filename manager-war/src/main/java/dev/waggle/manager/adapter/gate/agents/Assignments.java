package dev.waggle.manager.adapter.gate.agents;

import dev.waggle.manager.core.agents.dispatch.AgentDispatch;
import dev.waggle.model.id.NodeId;
import dev.waggle.protocol.SessionId;
import java.util.function.Consumer;

/** The source of the agents' assignment streams. Thread-safe; the call does not block. */
@FunctionalInterface
public interface Assignments {
  /** See {@link AgentDispatch#stream}. */
  void stream(
      NodeId node, SessionId session, AgentDispatch.Stream stream, Consumer<Boolean> answer);
}

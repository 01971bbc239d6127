package dev.waggle.manager.core.agents.dispatch;

import dev.waggle.manager.core.state.decision.Verdict;
import dev.waggle.model.id.NodeId;
import dev.waggle.protocol.AgentMessage.Hello;
import dev.waggle.protocol.AgentMessage.Statuses;
import dev.waggle.protocol.ManagerAddress;
import dev.waggle.protocol.ManagerMessage;
import dev.waggle.protocol.SessionId;
import dev.waggle.protocol.lean.TableBase;
import java.util.Optional;
import java.util.function.Consumer;

/**
 * Port to the leader's side of the agents' sessions. No call blocks; answers come once, on the
 * control thread, so whoever waits must go on elsewhere. A call to a manager that does not lead is
 * refused.
 */
public interface AgentDispatch {
  /** The leader, where another manager leads. */
  Optional<ManagerAddress> elsewhere();

  /**
   * Opens a session.
   *
   * @param address the one the agent talks from, without port
   */
  void open(Hello hello, String address, Consumer<Verdict<ManagerMessage>> answer);

  /** Takes statuses; answers once they are in the state that is applied here. */
  void statuses(
      NodeId node, SessionId session, Statuses statuses, Consumer<Verdict<Integer>> answer);

  /**
   * Sends the session's assignments from now on, the complete set first.
   *
   * @param answer whether it is the node's session; if not, nothing is sent
   */
  void stream(NodeId node, SessionId session, Stream stream, Consumer<Boolean> answer);

  /** Where a session's messages go. */
  interface Stream {
    /** Takes a message without waiting; false when it cannot, and the stream is over then. */
    boolean offer(ManagerMessage message);

    /** The same for a table, whose encoding may refer to what the node knows. */
    default boolean offer(ManagerMessage message, TableBase base) {
      return offer(message);
    }

    /** From now on the leader says something every so many seconds; at first every second. */
    default void speaksEvery(int seconds) {}

    void close();
  }
}

package dev.waggle.manager.core.agents.dispatch;

import dev.waggle.manager.core.state.decision.Verdict;
import dev.waggle.model.id.NodeId;
import dev.waggle.protocol.AgentMessage.Hello;
import dev.waggle.protocol.AgentMessage.Statuses;
import dev.waggle.protocol.ManagerAddress;
import dev.waggle.protocol.ManagerMessage;
import dev.waggle.protocol.SessionId;
import dev.waggle.protocol.compact.TableBase;
import java.util.Optional;
import java.util.function.Consumer;

/**
 * The leader's side of the agents' sessions. No call blocks. Each callback runs once, usually on
 * the control thread, and must not block. A manager that does not lead refuses the calls.
 */
public interface AgentDispatch {
  /** Returns the leader's address if another manager leads. */
  Optional<ManagerAddress> remoteLeader();

  /** Opens a session. {@code address} is the agent's source address, without port. */
  void open(Hello hello, String address, Consumer<Verdict<ManagerMessage>> answer);

  /** Stores task statuses, and answers once they are committed and applied here. */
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
    /** Queues a message without blocking. Returns false if it cannot, which ends the stream. */
    boolean offer(ManagerMessage message);

    /** Queues a network table, which may be encoded relative to the one the node has. */
    default boolean offer(ManagerMessage message, TableBase base) {
      return offer(message);
    }

    /** Sets the interval of the leader's keep-alives, which is initially one second. */
    default void setKeepAliveInterval(int seconds) {}

    void close();
  }
}

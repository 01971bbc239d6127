package dev.waggle.agent.adapter.managerlink;

import dev.waggle.agent.core.session.LeaderRoute;
import dev.waggle.protocol.AgentMessage;
import dev.waggle.protocol.ManagerAddress;
import dev.waggle.protocol.ManagerMessage;
import dev.waggle.protocol.SecretValue;
import dev.waggle.protocol.SessionId;
import java.time.Duration;
import java.util.List;
import java.util.function.Consumer;

/**
 * The managers, as an agent reaches them. Calls block and may be interrupted; all throw {@link
 * ManagerFailure}. Shared between threads.
 */
public interface ManagerClient {
  /**
   * An open session.
   *
   * @param heartbeatStream whether its leader takes heartbeats on a stream
   */
  record Session(LeaderRoute route, SessionId id, boolean heartbeatStream) {
    public Session(LeaderRoute route, SessionId id) {
      this(route, id, false);
    }
  }

  /** Opens a session; answered after the leader has found out that it still leads. */
  ManagerMessage.SessionStarted open(LeaderRoute route, AgentMessage.Hello hello);

  /**
   * Hands on all messages of the assignment stream, in order, in the calling thread, for as long as
   * the stream lives and speaks at least every three seconds, or {@linkplain #allow later}.
   */
  void assignments(Session session, Consumer<ManagerMessage> sink);

  /** One at a time. A return does not prove that the leader has it. */
  void heartbeat(Session session, AgentMessage.Heartbeat beat);

  /** Frees what the session has held. Does not block or throw. */
  default void ended(Session session) {}

  /**
   * From now on answers and the stream may take so much longer, and a handshake longer too. Does
   * not block.
   */
  default void allow(Duration leeway) {}

  /** Lets these managers call this node from now on, and no others. Does not block or throw. */
  default void standBy(List<ManagerAddress> callers) {}

  /** Has the leader ask a secret's driver. */
  SecretValue secretValue(LeaderRoute route, SecretValue.Wanted wanted);

  /** Tells statuses; when this returns, they are in the replicated state. */
  void report(Session session, AgentMessage.Statuses statuses);
}

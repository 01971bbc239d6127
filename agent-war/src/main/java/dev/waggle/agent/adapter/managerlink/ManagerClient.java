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
 * The agent's client for the managers. Calls block and may be interrupted; all throw {@link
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

  /** Opens a session. The leader confirms its leadership before it responds. */
  ManagerMessage.SessionStarted open(LeaderRoute route, AgentMessage.Hello hello);

  /**
   * Passes the messages of the assignment stream to {@code sink}, in order, on the calling thread.
   * Fails if the stream is silent for three seconds plus any {@linkplain #extendTimeouts
   * extension}.
   */
  void assignments(Session session, Consumer<ManagerMessage> sink);

  /** Sends a heartbeat. Calls must not overlap. A normal return does not prove delivery. */
  void heartbeat(Session session, AgentMessage.Heartbeat heartbeat);

  /** Frees what the session has held. Does not block or throw. */
  default void release(Session session) {}

  /** Adds {@code leeway} to the timeouts, as large swarms need. Does not block. */
  default void extendTimeouts(Duration leeway) {}

  /** Lets only these managers request logs and exec here. Does not block or throw. */
  default void acceptCallsFrom(List<ManagerAddress> callers) {}

  /** Fetches a secret's value from its driver, through the leader. */
  SecretValue secretValue(LeaderRoute route, SecretValue.Wanted wanted);

  /** Reports task statuses. When this returns, they are in the replicated state. */
  void report(Session session, AgentMessage.Statuses statuses);
}

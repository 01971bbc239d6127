package dev.waggle.agent.adapter.managerlink;

import dev.waggle.protocol.AgentMessage;
import dev.waggle.protocol.Fence;
import dev.waggle.protocol.ManagerAddress;
import dev.waggle.protocol.ManagerMessage;
import dev.waggle.protocol.network.NetworkTable;
import java.util.List;
import java.util.Optional;
import java.util.OptionalLong;

/** What a session asks of its node and tells it; called on the session's own threads. */
public interface SessionEvents {
  /** How this node introduces itself now; empty while it cannot. */
  Optional<AgentMessage.Hello> hello();

  /** The latest epoch in which that manager may open a session; empty if any will do. */
  OptionalLong follows(ManagerAddress asked);

  /** The network table that this node has, however old. */
  default NetworkTable heldTable() {
    return NetworkTable.EMPTY;
  }

  /** What the next heartbeat says. */
  AgentMessage.Heartbeat heartbeat();

  /** Managers known from elsewhere, best first. */
  List<ManagerAddress> knownManagers();

  /** A session is open. */
  void opened(ManagerClient.Session session, ManagerMessage.SessionStarted started);

  /** A message of the assignment stream, in order. */
  void told(ManagerClient.Session session, ManagerMessage message);

  /** A session has ended; another one will be opened. */
  void ended(ManagerClient.Session session, String why);

  /**
   * Whether word from there counts: not if it is from below the highest fence.
   *
   * @param from empty if an older manager does not say it
   */
  boolean isHeard(Optional<Fence> from);

  /** A manager answers that is in a later epoch of the swarm than this node follows. */
  void refusedByLaterEpoch(long epoch, ManagerAddress by);

  /** A manager's state does not list this node's key. That manager may only be behind. */
  void unlisted();

  /** This node is no longer part of the swarm. No session is opened any more. */
  void removed();
}

package dev.waggle.agent.adapter.managerlink;

import dev.waggle.protocol.AgentMessage;
import dev.waggle.protocol.Fence;
import dev.waggle.protocol.ManagerAddress;
import dev.waggle.protocol.ManagerMessage;
import dev.waggle.protocol.network.NetworkTable;
import java.util.List;
import java.util.Optional;
import java.util.OptionalLong;

/**
 * The callbacks from a manager session to its node, called on the session's own threads. The
 * swarm's epoch counts how often it was recreated from a backup or by {@code --force-new-cluster}.
 */
public interface SessionEvents {
  /** Returns the message that opens a session; empty while the node is not ready to send it. */
  Optional<AgentMessage.Hello> hello();

  /** The latest swarm epoch that this node accepts from the manager; empty for any. */
  OptionalLong maxEpoch(ManagerAddress manager);

  /** The network table that this node has, however old. */
  default NetworkTable networkTable() {
    return NetworkTable.EMPTY;
  }

  AgentMessage.Heartbeat heartbeat();

  /** Returns the managers that the node knows of, in order of preference. */
  List<ManagerAddress> knownManagers();

  void onOpened(ManagerClient.Session session, ManagerMessage.SessionStarted started);

  /** Receives each message of the assignment stream, in order. */
  void onMessage(ManagerClient.Session session, ManagerMessage message);

  /** A session has ended; another one will be opened. */
  void onEnded(ManagerClient.Session session, String why);

  /** Whether a message is current: its fence (Raft log position) is not below the highest seen. */
  boolean isCurrent(Fence from);

  /** Called when a manager refuses the session because it is in a later epoch than this node. */
  void refusedByLaterEpoch(long epoch, ManagerAddress by);

  /** A manager's state does not list this node's key. That manager may only be behind. */
  void onKeyUnlisted();

  /** This node is no longer part of the swarm. No session is opened any more. */
  void onRemoved();
}

package dev.waggle.sim.world;

import java.util.EnumSet;
import java.util.Set;

/** The faults that a simulation can inject. Each enabled fault must occur in some run. */
public enum Fault {
  LEADER_CHANGE,
  LEADER_DEPOSED_UNAWARE,
  PROPOSAL_LOST,
  /** A proposal is appended after its term has ended. */
  PROPOSAL_OF_AN_OLD_TERM,
  OUTCOME_UNKNOWN_DONE,
  OUTCOME_UNKNOWN_NOT_DONE,
  OUTCOME_BEFORE_APPLY,
  FOLLOWER_LAGS,
  SNAPSHOT_INSTALLED,
  REQUEST_LOST,
  REPLY_LOST,
  REQUEST_TWICE,
  STREAM_BROKEN,
  /** An assignment stream silently drops all messages, while heartbeats get through. */
  STREAM_DEAF,
  /** One assignment message is dropped. Later ones arrive. */
  ASSIGNMENT_LOST,
  SLOW_PULL,
  SLOW_STOP,
  PREPARE_FAILED,
  START_FAILED,
  TASK_CRASHED,
  /** Somebody removes a container behind the agent's back. */
  CONTAINER_LOST,
  /** The engine answers nobody; its containers run on. */
  ENGINE_STOPPED,
  /** The engine accepts calls, but completes none until it recovers. */
  ENGINE_HANGS,
  /** The engine is started anew, and none of its containers runs. */
  ENGINE_RESTARTED,
  PROCESS_PAUSED,
  /** All managers are paused, including the leader and its failure detector. */
  MANAGERS_PAUSED,
  /** Two of three managers are lost, and the third forces a new cluster. */
  SWARM_FORCED,
  PROCESS_RESTARTED,
  /** The node stops gracefully, announces it, and stays down for a while. */
  PROCESS_STOPPED,
  /** The node is killed, and its restart is slow. */
  SLOW_START,
  /** A starting agent cannot read the file of one task. */
  FILE_DAMAGED,
  /** The node is killed between two effects of the agent's core. */
  KILLED_BETWEEN_EFFECTS,
  POWERED_OFF,
  /** The machine reboots before it is marked Down. */
  REBOOTED,
  HOST_CUT_OFF,
  HOST_MUTE,
  HOST_DEAF,
  /** The wall clock jumps by up to a day, and the machine's clock is up to two percent off. */
  CLOCK_WRONG,
  /** A write of the lifecycle fails, or a port or the log does not open. */
  ACTION_FAILED,
  KILLED_AFTER_ACTION,
  /** The Raft log is reopened, as after a full disk. */
  LOG_REOPENED,
  LOG_DAMAGED,
  /** The log's directory is empty. */
  LOG_LOST;

  /** The faults that occur only in lifecycle runs. */
  public static final Set<Fault> OF_LIFECYCLE = EnumSet.range(ACTION_FAILED, LOG_LOST);
}

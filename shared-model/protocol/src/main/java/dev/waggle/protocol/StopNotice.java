package dev.waggle.protocol;

/** Why an agent is about to stop reporting. */
public enum StopNotice {
  /** The agent stops, such as for an upgrade. It will return, and its containers keep running. */
  STOPPING,
  /** The node has left the swarm. The agent stops its containers and never returns. */
  LEAVING
}

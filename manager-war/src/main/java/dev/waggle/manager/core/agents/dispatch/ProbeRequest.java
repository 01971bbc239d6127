package dev.waggle.manager.core.agents.dispatch;

import dev.waggle.model.id.NodeId;

/**
 * Asks the managers, this one first, for a bare TCP connect that sends nothing.
 *
 * @param address host and port that the node reported
 * @param sentAtMillis names the probe when its results come back
 * @param alone whether this one only connects, and the others do nothing
 */
public record ProbeRequest(NodeId node, String address, long sentAtMillis, boolean alone) {
  /** For every manager. */
  public ProbeRequest(NodeId node, String address, long sentAtMillis) {
    this(node, address, sentAtMillis, false);
  }
}

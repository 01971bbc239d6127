package dev.waggle.agent.core.node;

import dev.waggle.model.id.NetworkId;
import dev.waggle.protocol.NodeFaults;
import java.util.List;

/**
 * Tracks whether the node's view of its containers is reliable. After an engine outage it is not,
 * until the containers that exited meanwhile have been inspected and reported.
 */
public final class EngineOutage {
  /** Milliseconds allowed for inspecting the containers and reporting their exits. */
  private static final long REPORT_DELAY_MILLIS = 1_000;

  private boolean responding = true;
  private boolean containersLost;
  private long reliableAtMillis = Long.MIN_VALUE;

  /**
   * Records that the engine has not answered.
   *
   * @param lostContainers whether it refuses connections, and does not keep containers through a
   *     restart
   */
  public void onFailure(boolean lostContainers) {
    responding = false;
    containersLost = lostContainers;
    reliableAtMillis = Long.MAX_VALUE;
  }

  public boolean isDown() {
    return !responding;
  }

  public void onResponse() {
    responding = true;
    containersLost = false;
  }

  /** Records that the engine has listed its running containers. */
  public void onListed(long nowMillis) {
    if (responding) {
      reliableAtMillis = Math.min(reliableAtMillis, nowMillis + REPORT_DELAY_MILLIS);
    }
  }

  /**
   * @param broken networks that do not work on this node
   */
  public NodeFaults faults(List<NetworkId> broken, long nowMillis) {
    return new NodeFaults(nowMillis < reliableAtMillis, containersLost, broken);
  }
}

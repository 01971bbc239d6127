package dev.waggle.agent.core.node;

import dev.waggle.model.id.NetworkId;
import dev.waggle.protocol.NodeFaults;
import java.util.List;

/**
 * Whether the node can vouch for its containers. An engine that is back does not make it so at
 * once: what has ended meanwhile must be seen and reported first.
 */
public final class EngineAbsence {
  /** For the containers to be inspected, and their ends to reach the leader. */
  private static final long REPORTS_TAKE = 1_000;

  private boolean answers = true;
  private boolean gone;
  private long vouchesAtMillis = Long.MIN_VALUE;

  /**
   * The engine has not answered.
   *
   * @param isGone whether it refuses connections, and does not keep containers through a restart
   */
  public void failed(boolean isGone) {
    answers = false;
    gone = isGone;
    vouchesAtMillis = Long.MAX_VALUE;
  }

  public boolean isAway() {
    return !answers;
  }

  public void answered() {
    answers = true;
    gone = false;
  }

  /** The engine has said which containers run. */
  public void listed(long nowMillis) {
    if (answers) {
      vouchesAtMillis = Math.min(vouchesAtMillis, nowMillis + REPORTS_TAKE);
    }
  }

  /**
   * @param broken networks that do not work on this node
   */
  public NodeFaults faults(List<NetworkId> broken, long nowMillis) {
    return new NodeFaults(nowMillis < vouchesAtMillis, gone, broken);
  }
}

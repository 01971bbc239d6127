package dev.waggle.manager.core.agents.dispatch;

import java.util.List;

/**
 * The time in which many nodes of a large swarm are late for no known reason. They are waiting for
 * the leader then, most often for a session after an election. So that time does not count against
 * them, until they have been late for ten times grace.
 */
final class LateCrowd {
  /** A crowd is more than one in so many nodes. */
  private static final int SHARE = 10;

  private LateCrowd() {}

  /**
   * @param late those that have not said that they stop, and whose machines are not known to be off
   * @param millis since they were last judged
   */
  static void excuse(List<Watch> late, int nodes, long millis, HeartbeatTimeouts timeouts) {
    if (late.size() * SHARE > nodes) {
      late.forEach(watch -> watch.excuse(millis, timeouts.stoppedMillis() - timeouts.hungMillis()));
    }
  }
}

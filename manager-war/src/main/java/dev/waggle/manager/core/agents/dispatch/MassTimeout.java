package dev.waggle.manager.core.agents.dispatch;

import java.util.List;

/**
 * Extends the timeouts while many nodes of a large swarm are late for no known reason. They are
 * then waiting for the leader, usually for a session after an election. That time does not count
 * against them, up to a total of ten grace periods.
 */
final class MassTimeout {
  /** Timeouts are extended if more than one node in this many is late. */
  private static final int LATE_DIVISOR = 10;

  private MassTimeout() {}

  /**
   * @param late the late nodes that announced no stop, and whose machines are not known to be off
   * @param millis the time since the last check
   */
  static void extendTimeouts(
      List<NodeWatch> late, int nodes, long millis, HeartbeatTimeouts timeouts) {
    if (late.size() * LATE_DIVISOR > nodes) {
      late.forEach(
          watch -> watch.extendTimeout(millis, timeouts.stoppedMillis() - timeouts.hungMillis()));
    }
  }
}

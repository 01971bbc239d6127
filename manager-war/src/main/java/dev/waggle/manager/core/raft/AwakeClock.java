package dev.waggle.manager.core.raft;

/**
 * A clock for timeouts that discounts this member's own pauses ({@link RaftRules} R12), during
 * which it can neither send nor receive. One tick advances it by at most a third of the timeout, so
 * a member that pauses constantly still detects a failure after four ticks.
 *
 * <p>It does not measure real ages. Confined to the node's thread.
 */
final class AwakeClock {
  private final AdaptiveTimeout timeout;
  private long tickedAt;
  private long awakeAtTick;
  private long longestStep;

  AwakeClock(AdaptiveTimeout timeout) {
    this.timeout = timeout;
  }

  void start(long time) {
    tickedAt = time;
    awakeAtTick = time;
    longestStep = timeout.usualPause();
  }

  void tick(long time) {
    awakeAtTick = at(time);
    tickedAt = time;
    longestStep = timeout.usualPause();
  }

  /** Converts the node's time to this clock's time, which never goes back. */
  long at(long time) {
    return awakeAtTick + Math.min(sinceTick(time), longestStep);
  }

  /** Returns the real time since the last tick. */
  long sinceTick(long time) {
    return time - tickedAt;
  }
}

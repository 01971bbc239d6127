package dev.waggle.manager.core.membership.raft;

/**
 * The time by which a member judges the silence of others (R12). While its own thread pauses it
 * asks nobody and reads nothing, so one step counts for the usual pause at most. That is a third of
 * the timeout: a member that pauses all the time still finds a silence after four steps.
 *
 * <p>It is no measure of how old anything is. Confined to the node's thread.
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

  /** What it shows at that time of the node; it never goes back. */
  long at(long time) {
    return awakeAtTick + Math.min(sinceTick(time), longestStep);
  }

  /** In the node's time. */
  long sinceTick(long time) {
    return time - tickedAt;
  }
}

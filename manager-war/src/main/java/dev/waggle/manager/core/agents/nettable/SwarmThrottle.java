package dev.waggle.manager.core.agents.nettable;

/**
 * Throttles work whose cost grows with the number of nodes. Each heartbeat wakes the leader, so
 * doing such work on every wake-up would be quadratic. A small swarm is not throttled. Confined to
 * the control thread.
 */
public final class SwarmThrottle {
  /** The largest swarm that is not throttled. */
  public static final int SMALL_SWARM = 64;

  private long notBeforeMillis = Long.MIN_VALUE;
  private boolean deferred;

  /** Returns whether the work may run now. If not, it is deferred to {@link #nextMillis}. */
  public boolean allows(long nowMillis) {
    deferred = nowMillis < notBeforeMillis;
    return !deferred;
  }

  /** Records that the work has run. In a large swarm it is then blocked for {@code millis}. */
  public void pause(int nodes, long millis, long nowMillis) {
    notBeforeMillis = nodes > SMALL_SWARM ? nowMillis + millis : Long.MIN_VALUE;
  }

  /** When work that was put off is due; {@link Long#MAX_VALUE} if there is none. */
  public long nextMillis() {
    return deferred ? notBeforeMillis : Long.MAX_VALUE;
  }

  public void clear() {
    notBeforeMillis = Long.MIN_VALUE;
    deferred = false;
  }
}

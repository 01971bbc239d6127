package dev.waggle.manager.core.agents.nettable;

/**
 * The rate of work whose cost follows the number of nodes. Each heartbeat is a turn of the leader,
 * so such work in every turn would grow with the square of the swarm. A small swarm is not paced.
 * Confined to the control thread.
 */
public final class Pace {
  /** Up to so many nodes nothing waits. */
  public static final int FEW_NODES = 64;

  private long notBeforeMillis = Long.MIN_VALUE;
  private boolean owed;

  /** Whether the work is to be done now. If not, it is owed at {@link #nextMillis}. */
  public boolean allows(long nowMillis) {
    owed = nowMillis < notBeforeMillis;
    return !owed;
  }

  /** The work was done for so many nodes. In a large swarm it then rests so long. */
  public void rest(int nodes, long millis, long nowMillis) {
    notBeforeMillis = nodes > FEW_NODES ? nowMillis + millis : Long.MIN_VALUE;
  }

  /** When work that was put off is due; {@link Long#MAX_VALUE} if there is none. */
  public long nextMillis() {
    return owed ? notBeforeMillis : Long.MAX_VALUE;
  }

  /** Nothing is owed, and nothing has to wait. */
  public void clear() {
    notBeforeMillis = Long.MIN_VALUE;
    owed = false;
  }
}

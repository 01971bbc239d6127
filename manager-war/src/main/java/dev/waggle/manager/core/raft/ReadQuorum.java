package dev.waggle.manager.core.raft;

import java.util.List;

/**
 * Whom a read's round asks first: the voters that confirmed the last one. That only saves messages.
 * Which answers confirm a read does not depend on it (R13). Times are milliseconds.
 */
final class ReadQuorum {
  /** Then all are asked. Over slower links each round goes to all from the start. */
  private static final long PATIENCE = 20;

  /** Another voter may have become quicker. */
  private static final int ALL_EVERY = 32;

  private List<String> quickest = List.of();
  private long askedAt;
  private boolean askedFew;

  /** Begins a round, and returns the voters that may suffice; none if all are to be asked. */
  List<String> begin(long now, long round) {
    askedAt = now;
    askedFew = true;
    return round % ALL_EVERY == 0 ? List.of() : quickest;
  }

  void askedAll() {
    askedFew = false;
  }

  void confirmed(long now, List<String> by) {
    quickest = now - askedAt < PATIENCE ? by : List.of();
    askedFew = false;
  }

  /** Whether a round is on its way that not all members have got. */
  boolean waits() {
    return askedFew;
  }

  boolean isOverdue(long now) {
    return askedFew && now - askedAt >= PATIENCE;
  }
}

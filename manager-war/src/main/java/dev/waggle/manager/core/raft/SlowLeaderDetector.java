package dev.waggle.manager.core.raft;

/**
 * Detects on a follower that the leader is too slow to serve clients: it is silent for long before
 * each commit, as when its fsync takes seconds. The {@link AdaptiveTimeout} would tolerate that
 * forever. The follower's own pauses do not count, so members that are all slow keep their leader.
 * Confined to the node's thread; times are milliseconds.
 */
final class SlowLeaderDetector {
  private static final int IN_A_ROW = 3;

  /** In multiples of the base timeout: 4.5 s, just below a client's timeout. */
  private static final int LONG_SILENCE = 3;

  private final long longSilence;
  private long term;
  private long commit;
  private long silence;
  private int silences;
  private boolean wasSilentSinceCommit;

  SlowLeaderDetector(RaftTuning tuning) {
    this.longSilence = LONG_SILENCE * tuning.leaderTimeout().toMillis();
  }

  void onLeaderMessage(long inTerm, long leaderCommit) {
    if (inTerm != term || (leaderCommit > commit && !wasSilentSinceCommit)) {
      silences = 0;
    }
    wasSilentSinceCommit &= leaderCommit <= commit;
    term = inTerm;
    commit = Math.max(commit, leaderCommit);
    silence = 0;
  }

  /** Returns true when the leader reaches its third or later long silence in a row. */
  boolean tick(long sinceTick) {
    long before = silence;
    silence += Math.min(sinceTick, ElectionTimer.TICK);
    if (before >= longSilence || silence < longSilence) {
      return false;
    }
    wasSilentSinceCommit = true;
    return ++silences >= IN_A_ROW;
  }
}

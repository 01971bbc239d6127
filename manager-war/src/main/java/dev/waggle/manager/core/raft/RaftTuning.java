package dev.waggle.manager.core.raft;

import io.soabase.recordbuilder.core.RecordBuilder;
import java.time.Duration;

/**
 * The timeouts and limits of Raft.
 *
 * @param snapshotEntries the entries between snapshots (or 16 MB of payload)
 * @param slowFollowerEntries the entries (at most 4 MB) kept in the log after a snapshot
 * @param resendInterval the heartbeat interval of a busy leader, and the unit of retries
 * @param leaderTimeout the base timeout for losing a leader or a majority
 * @param joinTimeout how long a first connection waits for others to answer
 * @param proposalTimeout the time after which an outcome is unknown: of a voter change, or of a
 *     proposal whose leader has stepped down
 */
@RecordBuilder
public record RaftTuning(
    long snapshotEntries,
    int slowFollowerEntries,
    Duration resendInterval,
    Duration leaderTimeout,
    Duration joinTimeout,
    Duration proposalTimeout)
    implements RaftTuningBuilder.With {

  /** The production values, chosen by measurement. */
  public static final RaftTuning DEFAULT =
      new RaftTuning(
          10_000,
          500,
          Duration.ofMillis(150),
          Duration.ofMillis(1500),
          Duration.ofMillis(1000),
          Duration.ofSeconds(5));

  public RaftTuning {
    if (snapshotEntries < 1 || slowFollowerEntries < 0) {
      throw new IllegalArgumentException("snapshotEntries: " + snapshotEntries);
    }
    if (resendInterval.multipliedBy(4).compareTo(leaderTimeout) > 0) {
      throw new IllegalArgumentException("leaderTimeout < 4 * resendInterval: " + leaderTimeout);
    }
  }

  /**
   * Returns an idle leader's heartbeat interval. It stays below a third of the timeout, or the
   * {@link AdaptiveTimeout} would count it as a pause and grow.
   */
  long idleIntervalMillis() {
    return Math.max(resendInterval.toMillis(), leaderTimeout.toMillis() / 5);
  }
}

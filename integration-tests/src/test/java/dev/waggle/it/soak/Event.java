package dev.waggle.it.soak;

import java.util.List;

/**
 * One thing that is done to the swarm.
 *
 * @param chance a non-negative random number that picks the target
 */
record Event(Kind kind, int chance) {
  enum Kind {
    ROTATE_CA,
    FILL_REVISIONS,
    MOVE_VOLUME,
    BLACKOUT,
    CUT_PRIMARY,
    RENEW_CERTIFICATES,
    DEPLOY,
    ROLLBACK,
    FAILED_DEPLOY,
    ROTATE_SECRET,
    CRON,
    AUTOSCALE,
    BACKUP,
    UPDATE_DATABASE,
    DRAIN_AND_REBALANCE,
    STOP_NODE,
    KILL_NODE,
    RESTART_ENGINE,
    POWER_CUT,
    FULL_DISK
  }

  <T> T pick(List<T> candidates) {
    return candidates.get(chance % candidates.size());
  }
}

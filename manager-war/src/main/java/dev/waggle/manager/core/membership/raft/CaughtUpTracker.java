package dev.waggle.manager.core.membership.raft;

import java.util.HashMap;
import java.util.Map;
import java.util.OptionalLong;

/**
 * Tracks when a member was last known to have all committed entries. Messages read right after a
 * long stall are ignored, because they may have waited in the socket buffers.
 */
final class CaughtUpTracker {
  private static final long STALL = 5_000;
  private static final long DRAINED_AFTER = 1_000;

  private final Map<String, Long> answeredAt = new HashMap<>();
  private long believedFrom = Long.MIN_VALUE;
  private OptionalLong at = OptionalLong.empty();

  void onOwnPause(long now, long sinceTick) {
    if (sinceTick > STALL) {
      believedFrom = now + DRAINED_AFTER;
    }
  }

  void note(long time, long sinceTick) {
    if (sinceTick <= STALL && time >= believedFrom) {
      at = OptionalLong.of(time);
    }
  }

  /** Records a follower's answer in real time, unlike {@link Heartbeats}, which skips pauses. */
  void answered(long time, String from) {
    answeredAt.put(from, time);
  }

  /** A leader is up to date as of the last answer of a majority. */
  void leads(long time, Replica replica) {
    note(Math.min(time, Heartbeats.majorityAnsweredAt(replica, answeredAt)), 0);
  }

  OptionalLong at() {
    return at;
  }
}

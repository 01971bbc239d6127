package dev.waggle.manager.core.raft;

import java.util.HashMap;
import java.util.Map;
import java.util.OptionalLong;

/**
 * Tracks when a member was last known to have all committed entries. Messages read right after a
 * long stall are ignored, because they may have waited in the socket buffers.
 */
final class CaughtUpTracker {
  private static final long STALL_MILLIS = 5_000;
  private static final long DRAIN_MILLIS = 1_000;

  private final Map<String, Long> answeredAt = new HashMap<>();
  private long ignoreUntil = Long.MIN_VALUE;
  private OptionalLong caughtUpAt = OptionalLong.empty();

  void onOwnPause(long now, long sinceTick) {
    if (sinceTick > STALL_MILLIS) {
      ignoreUntil = now + DRAIN_MILLIS;
    }
  }

  void markCaughtUp(long time, long sinceTick) {
    if (sinceTick <= STALL_MILLIS && time >= ignoreUntil) {
      caughtUpAt = OptionalLong.of(time);
    }
  }

  /** Records a follower's answer in real time, unlike {@link Heartbeats}, which skips pauses. */
  void onAnswer(long time, String from) {
    answeredAt.put(from, time);
  }

  /** A leader is up to date as of the last answer of a majority. */
  void onLeaderTick(long time, Replica replica) {
    markCaughtUp(Math.min(time, Heartbeats.majorityAnsweredAt(replica, answeredAt)), 0);
  }

  OptionalLong caughtUpAt() {
    return caughtUpAt;
  }
}

package dev.waggle.manager.core.membership.raft;

import java.util.HashMap;
import java.util.Map;
import java.util.OptionalLong;

/**
 * When a member last knew that it had all that was committed, in milliseconds. What it reads right
 * after a long stall proves nothing: that has waited in its sockets.
 */
final class Informed {
  private static final long STALL = 5_000;
  private static final long DRAINED_AFTER = 1_000;

  private final Map<String, Long> answeredAt = new HashMap<>();
  private long believedFrom = Long.MIN_VALUE;
  private OptionalLong at = OptionalLong.empty();

  void stood(long now, long sinceTick) {
    if (sinceTick > STALL) {
      believedFrom = now + DRAINED_AFTER;
    }
  }

  void note(long time, long sinceTick) {
    if (sinceTick <= STALL && time >= believedFrom) {
      at = OptionalLong.of(time);
    }
  }

  /** A follower answered this member. No pause is forgiven here, unlike in {@link Heartbeats}. */
  void answered(long time, String from) {
    answeredAt.put(from, time);
  }

  /** A leader is informed as of the last answer of a majority. */
  void leads(long time, Replica replica) {
    note(Math.min(time, Heartbeats.majorityAnsweredAt(replica, answeredAt)), 0);
  }

  OptionalLong at() {
    return at;
  }
}

package dev.waggle.manager.core.raft;

import java.util.OptionalLong;

/**
 * When a member last knew that it had all that was committed, in milliseconds. What it reads right
 * after a long stall proves nothing: that has waited in its sockets.
 */
final class Informed {
  private static final long STALL = 5_000;
  private static final long DRAINED_AFTER = 1_000;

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

  OptionalLong at() {
    return at;
  }
}

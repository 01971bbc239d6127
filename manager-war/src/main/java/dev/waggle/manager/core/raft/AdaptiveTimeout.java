package dev.waggle.manager.core.raft;

import java.util.Arrays;

/**
 * A Raft member's failure timeout: the configured base, or three times the currently usual pause. A
 * pause is usual if it occurred in three of the last 30 seconds, so a single outage does not count.
 * Confined to the node's thread; times are the node's milliseconds and never go back.
 */
final class AdaptiveTimeout {
  private static final int WINDOW_SECONDS = 30;
  private static final int MIN_OCCURRENCES = 3;
  private static final int FACTOR = 3;

  /** The maximum timeout, as a multiple of the base. */
  static final int MAX_FACTOR = 10;

  private final long min;
  private final long[] maxPauses = new long[WINDOW_SECONDS];
  private long expectedPause;
  private long second;
  private long limit;

  AdaptiveTimeout(long min) {
    this.min = min;
    this.limit = min;
  }

  /** Pauses of this length count as usual, however rare they are. */
  void setExpectedPause(long pause) {
    if (pause != expectedPause) {
      expectedPause = pause;
      recompute();
    }
  }

  /** Records a pause of this member's own thread. */
  void onOwnPause(long now, long pause) {
    advanceTo(now);
    addPause(Math.min(pause, limit));
  }

  /** Records a gap between another member's messages. One above the maximum is an outage. */
  void onMessageGap(long now, long pause) {
    advanceTo(now);
    if (pause <= MAX_FACTOR * min) {
      addPause(Math.min(pause, limit));
    }
  }

  long limit() {
    return limit;
  }

  /** The pause that the limit allows for. */
  long usualPause() {
    return limit / FACTOR;
  }

  /** Scales a duration by the ratio of the current timeout to the base. */
  long scaled(long time) {
    return time * limit / min;
  }

  private void advanceTo(long now) {
    long next = now / 1000;
    if (next == second) {
      return;
    }
    for (long s = Math.max(second + 1, next - WINDOW_SECONDS + 1); s <= next; s++) {
      maxPauses[slot(s)] = 0;
    }
    second = next;
    recompute();
  }

  private void addPause(long pause) {
    if (pause > maxPauses[slot(second)]) {
      maxPauses[slot(second)] = pause;
      recompute();
    }
  }

  private static int slot(long second) {
    return Math.floorMod(second, WINDOW_SECONDS);
  }

  private void recompute() {
    long[] sorted = maxPauses.clone();
    Arrays.sort(sorted);
    long usual = Math.max(expectedPause, sorted[WINDOW_SECONDS - MIN_OCCURRENCES]);
    limit = Math.clamp(FACTOR * usual, min, MAX_FACTOR * min);
  }
}

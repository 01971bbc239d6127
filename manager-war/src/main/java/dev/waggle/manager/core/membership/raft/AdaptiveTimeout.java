package dev.waggle.manager.core.membership.raft;

import java.util.Arrays;

/**
 * A Raft member's failure timeout: the configured base, or three times the currently usual pause. A
 * pause is usual if it occurred in three of the last 30 seconds, so a single outage does not count.
 * Confined to the node's thread; times are the node's milliseconds and never go back.
 */
final class AdaptiveTimeout {
  private static final int SECONDS = 30;
  private static final int USUAL = 3;
  private static final int TIMES = 3;

  /** The maximum timeout, as a multiple of the base. */
  static final int MAX = 10;

  private final long min;
  private final long[] longest = new long[SECONDS];
  private long expected;
  private long second;
  private long limit;

  AdaptiveTimeout(long min) {
    this.min = min;
    this.limit = min;
  }

  /** Pauses of this length count as usual, however rare they are. */
  void expect(long pause) {
    if (pause != expected) {
      expected = pause;
      measure();
    }
  }

  /** Records a pause of this member's own thread. */
  void onOwnPause(long now, long pause) {
    pass(now);
    note(Math.min(pause, limit));
  }

  /** Records a gap between another member's messages. One above the maximum is an outage. */
  void onMessageGap(long now, long pause) {
    pass(now);
    if (pause <= MAX * min) {
      note(Math.min(pause, limit));
    }
  }

  long limit() {
    return limit;
  }

  /** The pause that the limit allows for. */
  long usualPause() {
    return limit / TIMES;
  }

  /** Scales a duration by the ratio of the current timeout to the base. */
  long scaled(long time) {
    return time * limit / min;
  }

  private void pass(long now) {
    long next = now / 1000;
    if (next == second) {
      return;
    }
    for (long s = Math.max(second + 1, next - SECONDS + 1); s <= next; s++) {
      longest[at(s)] = 0;
    }
    second = next;
    measure();
  }

  private void note(long pause) {
    if (pause > longest[at(second)]) {
      longest[at(second)] = pause;
      measure();
    }
  }

  private static int at(long second) {
    return Math.floorMod(second, SECONDS);
  }

  private void measure() {
    long[] sorted = longest.clone();
    Arrays.sort(sorted);
    long usual = Math.max(expected, sorted[SECONDS - USUAL]);
    limit = Math.max(min, Math.min(TIMES * usual, MAX * min));
  }
}

package dev.waggle.manager.core.membership.raft;

import java.util.Arrays;

/**
 * How long one member waits for others before it takes them for lost: the time that suits a quiet
 * machine, or three times the pauses that are usual at the moment. A pause is usual if three
 * seconds of the last half minute had one as long, so a single outage does not count. Confined to
 * the node's thread; times are the node's milliseconds and never go back.
 */
final class AdaptiveTimeout {
  private static final int SECONDS = 30;
  private static final int USUAL = 3;
  private static final int TIMES = 3;

  /** The limit is at most ten times that of a quiet machine. */
  static final int MOST = 10;

  private final long least;
  private final long[] longest = new long[SECONDS];
  private long expected;
  private long second;
  private long limit;

  AdaptiveTimeout(long least) {
    this.least = least;
    this.limit = least;
  }

  /** Pauses of this length count as usual, however rare they are. */
  void expect(long pause) {
    if (pause != expected) {
      expected = pause;
      measure();
    }
  }

  /** This member's own thread stood still for so long, or was not given a processor. */
  void stood(long now, long pause) {
    pass(now);
    note(Math.min(pause, limit));
  }

  /**
   * A message of another member came so long after the one before. Beyond the highest limit the
   * member was away.
   */
  void waited(long now, long pause) {
    pass(now);
    if (pause <= MOST * least) {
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

  /** A time that suits a quiet machine, scaled as the limit is. */
  long scaled(long time) {
    return time * limit / least;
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
    limit = Math.max(least, Math.min(TIMES * usual, MOST * least));
  }
}

package dev.waggle.manager.core.engine;

import dev.waggle.manager.core.nettable.Pace;
import java.util.OptionalLong;

/**
 * The time after a round of the deciders in which waiting agents go first. In a large swarm such a
 * round may take seconds. If one followed the other, sessions and reports would miss their deadline
 * each time, and more tasks would be made while the reports of the last ones wait.
 */
final class DecidersRest {
  /** Reporting tasks takes more rounds than making them. */
  private static final int TIMES_THE_ROUND = 2;

  /** The tasks of a dead node wait no longer for the deciders. */
  private static final long LONGEST_MILLIS = 10_000;

  /** Those who wait for such a round miss their deadline, and take as long to come again. */
  private static final long LONG_ROUND_MILLIS = 5_000;

  private final Pace pace = new Pace();
  private OptionalLong beganMillis = OptionalLong.empty();
  private long idleUntilMillis = Long.MIN_VALUE;

  /** The deciders have decided a round, which is in flight now. */
  void began(long nowMillis) {
    beganMillis = OptionalLong.of(nowMillis);
  }

  /** No round is in flight; may be repeated. */
  void ended(int nodes, long nowMillis) {
    if (beganMillis.isPresent()) {
      long took = nowMillis - beganMillis.getAsLong();
      pace.rest(nodes, Math.min(TIMES_THE_ROUND * took, LONGEST_MILLIS), nowMillis);
      if (took >= LONG_ROUND_MILLIS && nodes > Pace.FEW_NODES) {
        idleUntilMillis = nowMillis + LONG_ROUND_MILLIS;
      }
      beganMillis = OptionalLong.empty();
    }
  }

  boolean lasts(long nowMillis) {
    return !pace.allows(nowMillis);
  }

  /** Until when the deciders rest even though no agent waits. */
  long idleUntilMillis() {
    return idleUntilMillis;
  }

  /** A new term begins with the deciders. */
  void clear() {
    beganMillis = OptionalLong.empty();
    idleUntilMillis = Long.MIN_VALUE;
    pace.clear();
  }
}

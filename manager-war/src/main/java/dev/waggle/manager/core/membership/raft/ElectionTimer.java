package dev.waggle.manager.core.membership.raft;

import java.util.OptionalLong;
import java.util.function.LongSupplier;

/** Decides when a member starts an election. Times are those of its {@link AwakeClock}. */
final class ElectionTimer {
  private static final long NEVER = Long.MIN_VALUE / 2;

  /** The delay between candidates, in the order of their raft ids. It avoids split votes. */
  static final long STAGGER = 150;

  private static final long ROUND = 300;

  /** A round that nobody won is followed by one twice as long, up to four times the first. */
  private static final int MAX_DOUBLED = 2;

  /** The normal interval between ticks. */
  static final long TICK = 50;

  private final String me;
  private final AdaptiveTimeout timeout;
  private final RaftRules rules;
  private final LongSupplier time;
  private long contactAt = NEVER;
  private long contactAtTime = NEVER;
  private long standAt;
  private long votesUntil = NEVER;
  private long yieldsUntil = NEVER;
  private OptionalLong votedAt = OptionalLong.empty();
  private int failedRounds;

  /**
   * @param time the node's real time, which includes its pauses
   */
  ElectionTimer(String me, AdaptiveTimeout timeout, RaftRules rules, LongSupplier time) {
    this.time = time;
    this.me = me;
    this.timeout = timeout;
    this.rules = rules;
  }

  void onLeaderMessage(long now) {
    contactAt = now;
    contactAtTime = time.getAsLong();
    yieldsUntil = NEVER;
    votedAt = OptionalLong.empty();
    failedRounds = 0;
  }

  void leaderGone(long now, int place) {
    contactAt = NEVER;
    contactAtTime = NEVER;
    votedAt = OptionalLong.empty();
    failedRounds = 0;
    standAt = now + place * STAGGER;
  }

  void standAt(long time) {
    standAt = time;
  }

  /** Forbids a candidacy before that time, unless another member has led in between. */
  void yieldUntil(long time) {
    yieldsUntil = time;
  }

  /** Resets the backoff, because more members have become reachable. */
  void othersFound(long now, int place) {
    if (failedRounds > 0) {
      failedRounds = 0;
      standAt = Math.min(standAt, Math.max(votesUntil, now + place * STAGGER));
    }
  }

  /** Called when this member requests votes. Schedules the next attempt. */
  void roundStarted(long now, int place) {
    waitForRound(now, place);
    failedRounds++;
  }

  /** Postpones this member's candidacy by one election round. */
  void waitForRound(long now, int place) {
    long stagger = place * STAGGER;
    long round = timeout.scaled(ROUND + stagger) << Math.min(failedRounds, MAX_DOUBLED);
    round = Math.min(round, timeout.limit() + stagger);
    // Add jitter, or two candidates that collided once would keep colliding.
    standAt = now + round + (failedRounds == 0 ? 0 : chance(now) % (round / 4));
  }

  /** After a won pre-vote, gives the real vote a full round, even if the backoff is reset. */
  void votesAsked(long now, int place) {
    votesUntil = now + timeout.scaled(ROUND + place * STAGGER);
    standAt = Math.max(standAt, votesUntil);
    votedAt = OptionalLong.of(now);
  }

  void voteGiven(long now, int place) {
    waitForRound(now, place);
    votedAt = OptionalLong.of(now);
  }

  /**
   * Extends the round by the time that the vote's fsync took, as measured at the next tick. The
   * time is doubled, because the other side's disk is likely as slow.
   */
  void tick(long now) {
    long fsync = Math.max(0, now - votedAt.orElse(now) - TICK);
    votedAt = OptionalLong.empty();
    standAt += 2 * fsync;
    votesUntil += 2 * fsync;
  }

  /** Returns a pseudo-random number that differs by member and is stable in simulations. */
  private long chance(long now) {
    return Math.floorMod((me.hashCode() * 31L + now) * 0x9E3779B97F4A7C15L >>> 16, 1L << 30);
  }

  boolean standsNow(long now) {
    return now >= Math.max(standAt, yieldsUntil);
  }

  /**
   * Returns whether the last leader contact is so recent that votes are refused ({@link RaftRules}
   * R12). This uses real time, so that a local pause does not delay an election.
   */
  boolean hasRecentContact() {
    return time.getAsLong() - contactAtTime < timeout.limit() * 2 / 3;
  }

  boolean leaderSilent(long now, int place) {
    return rules.leaderSilent(now, contactAt, timeout.limit(), place, STAGGER);
  }
}

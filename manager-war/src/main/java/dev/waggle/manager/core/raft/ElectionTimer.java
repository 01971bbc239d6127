package dev.waggle.manager.core.raft;

import java.util.OptionalLong;
import java.util.function.LongSupplier;

/** Decides when a member starts an election. Times are those of its {@link AwakeClock}. */
final class ElectionTimer {
  private static final long NEVER = Long.MIN_VALUE / 2;

  /** The delay between candidates, in the order of their raft ids. It avoids split votes. */
  static final long STAGGER = 150;

  private static final long ROUND = 300;

  /** A round that nobody won is followed by one twice as long, up to four times the first. */
  private static final int MAX_DOUBLINGS = 2;

  /** The normal interval between ticks. */
  static final long TICK = 50;

  private final String me;
  private final AdaptiveTimeout timeout;
  private final RaftRules rules;
  private final LongSupplier time;
  private long contactAt = NEVER;
  private long realContactAt = NEVER;
  private long campaignAt;
  private long voteDeadline = NEVER;
  private long notBefore = NEVER;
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
    realContactAt = time.getAsLong();
    notBefore = NEVER;
    votedAt = OptionalLong.empty();
    failedRounds = 0;
  }

  void onLeaderLost(long now, int rank) {
    contactAt = NEVER;
    realContactAt = NEVER;
    votedAt = OptionalLong.empty();
    failedRounds = 0;
    campaignAt = now + rank * STAGGER;
  }

  void setCampaignAt(long time) {
    campaignAt = time;
  }

  /** Forbids a candidacy before that time, unless another member has led in between. */
  void yieldUntil(long time) {
    notBefore = time;
  }

  /** Resets the backoff, because more members have become reachable. */
  void onMoreReachable(long now, int rank) {
    if (failedRounds > 0) {
      failedRounds = 0;
      campaignAt = Math.min(campaignAt, Math.max(voteDeadline, now + rank * STAGGER));
    }
  }

  /** Called when this member requests votes. Schedules the next attempt. */
  void roundStarted(long now, int rank) {
    waitForRound(now, rank);
    failedRounds++;
  }

  /** Postpones this member's candidacy by one election round. */
  void waitForRound(long now, int rank) {
    long stagger = rank * STAGGER;
    long round = timeout.scaled(ROUND + stagger) << Math.min(failedRounds, MAX_DOUBLINGS);
    round = Math.min(round, timeout.limit() + stagger);
    // Add jitter, or two candidates that collided once would keep colliding.
    campaignAt = now + round + (failedRounds == 0 ? 0 : jitter(now) % (round / 4));
  }

  /** After a won pre-vote, gives the real vote a full round, even if the backoff is reset. */
  void onVotesRequested(long now, int rank) {
    voteDeadline = now + timeout.scaled(ROUND + rank * STAGGER);
    campaignAt = Math.max(campaignAt, voteDeadline);
    votedAt = OptionalLong.of(now);
  }

  void onVoteGranted(long now, int rank) {
    waitForRound(now, rank);
    votedAt = OptionalLong.of(now);
  }

  /**
   * Extends the round by the time that the vote's fsync took, as measured at the next tick. The
   * time is doubled, because the other side's disk is likely as slow.
   */
  void tick(long now) {
    long fsync = Math.max(0, now - votedAt.orElse(now) - TICK);
    votedAt = OptionalLong.empty();
    campaignAt += 2 * fsync;
    voteDeadline += 2 * fsync;
  }

  /** Returns a pseudo-random number that differs by member and is stable in simulations. */
  private long jitter(long now) {
    return Math.floorMod((me.hashCode() * 31L + now) * 0x9E3779B97F4A7C15L >>> 16, 1L << 30);
  }

  boolean isCampaignDue(long now) {
    return now >= Math.max(campaignAt, notBefore);
  }

  /**
   * Returns whether the last leader contact is so recent that votes are refused ({@link RaftRules}
   * R12). This uses real time, so that a local pause does not delay an election.
   */
  boolean hasRecentContact() {
    return time.getAsLong() - realContactAt < timeout.limit() * 2 / 3;
  }

  boolean leaderSilent(long now, int rank) {
    return rules.leaderSilent(now, contactAt, timeout.limit(), rank, STAGGER);
  }
}

package dev.waggle.manager.core.membership.raft;

import java.util.OptionalLong;
import java.util.function.LongSupplier;

/** When a member stands for election, in the milliseconds of its {@link AwakeClock}. */
final class ElectionTimer {
  private static final long NEVER = Long.MIN_VALUE / 2;

  /** So much later stands the next in the order of raft ids: rounds seldom collide. */
  static final long STAGGER = 150;

  private static final long ROUND = 300;

  /** A round that nobody won is followed by one twice as long, up to four times the first. */
  private static final int MOST_DOUBLED = 2;

  /** Between two ticks of a thread that does not pause. */
  static final long TICK = 50;

  private final String me;
  private final AdaptiveTimeout timeout;
  private final RaftRules rules;
  private final LongSupplier time;
  private long heardAt = NEVER;
  private long heardAtTime = NEVER;
  private long standAt;
  private long votesUntil = NEVER;
  private long yieldsUntil = NEVER;
  private OptionalLong votedAt = OptionalLong.empty();
  private int inVain;

  /**
   * @param time the node's, in which no pause is forgiven
   */
  ElectionTimer(String me, AdaptiveTimeout timeout, RaftRules rules, LongSupplier time) {
    this.time = time;
    this.me = me;
    this.timeout = timeout;
    this.rules = rules;
  }

  void heard(long now) {
    heardAt = now;
    heardAtTime = time.getAsLong();
    yieldsUntil = NEVER;
    votedAt = OptionalLong.empty();
    inVain = 0;
  }

  void leaderGone(long now, int place) {
    heardAt = NEVER;
    heardAtTime = NEVER;
    votedAt = OptionalLong.empty();
    inVain = 0;
    standAt = now + place * STAGGER;
  }

  void standAt(long time) {
    standAt = time;
  }

  /** This member stands no earlier, whoever asks it, unless another one has led meanwhile. */
  void yieldUntil(long time) {
    yieldsUntil = time;
  }

  /**
   * Other members can be asked than in the rounds before, so the next round counts as the first.
   */
  void othersFound(long now, int place) {
    if (inVain > 0) {
      inVain = 0;
      standAt = Math.min(standAt, Math.max(votesUntil, now + place * STAGGER));
    }
  }

  /** This member asks for votes, and again later if nobody has won by then. */
  void roundStarted(long now, int place) {
    waitForRound(now, place);
    inVain++;
  }

  /** Another one asks: it has a round's time. */
  void waitForRound(long now, int place) {
    long stagger = place * STAGGER;
    long round = timeout.scaled(ROUND + stagger) << Math.min(inVain, MOST_DOUBLED);
    round = Math.min(round, timeout.limit() + stagger);
    // Two whose rounds began together, and last as long as each other's, would go on so.
    standAt = now + round + (inVain == 0 ? 0 : chance(now) % (round / 4));
  }

  /**
   * The pre-vote is won: the real votes have a round's time, even if other members become
   * reachable.
   */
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
   * A round begins when this member's vote is fsynced, which only the next tick can tell. It also
   * allows for the fsync of the other side, whose disk is likely as slow.
   */
  void tick(long now) {
    long fsync = Math.max(0, now - votedAt.orElse(now) - TICK);
    votedAt = OptionalLong.empty();
    standAt += 2 * fsync;
    votesUntil += 2 * fsync;
  }

  /** The same in each run of a simulation, and another one for each member. */
  private long chance(long now) {
    return Math.floorMod((me.hashCode() * 31L + now) * 0x9E3779B97F4A7C15L >>> 16, 1L << 30);
  }

  boolean standsNow(long now) {
    return now >= Math.max(standAt, yieldsUntil);
  }

  /**
   * Whether its leader was heard so lately that a voter grants no vote (R12). Its own pause does
   * not prolong that: an election would wait for it.
   */
  boolean heardRecently() {
    return time.getAsLong() - heardAtTime < timeout.limit() * 2 / 3;
  }

  boolean leaderSilent(long now, int place) {
    return rules.leaderSilent(now, heardAt, timeout.limit(), place, STAGGER);
  }
}

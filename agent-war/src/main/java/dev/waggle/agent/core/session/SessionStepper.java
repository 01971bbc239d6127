package dev.waggle.agent.core.session;

import dev.waggle.model.id.NodeId;
import dev.waggle.protocol.ManagerAddress;
import java.time.Duration;
import java.util.List;
import java.util.Optional;
import java.util.function.LongBinaryOperator;

/**
 * Keeps one session with the leader for as long as the node is in a swarm: one action at a time for
 * the connection, one for the heartbeat.
 *
 * <pre>
 * closed, or removed from the swarm                    Nothing
 * no session, none asked for      pause not over       Await its end
 *                                 pause over           Connect
 * a manager is asked                                   Await its answer
 * session open                    a beat is under way  Await its answer
 *                                 a period after it    Beat
 *                                 news, 50 ms after it Beat
 *                                 a table, 1 s after   Beat
 *
 * how the last attempt ended      pause before the next one
 * redirected to the leader        none
 * there was a session             50 to 100 ms
 * there was none                  twice as long each time, 0.5 to 1 s at most; half of it by chance
 * </pre>
 *
 * In a swarm of more than 200 nodes a pause is up to 5 ms for each node, by chance, and 8 s at
 * most. {@link ManagerPicker} says whom to ask. Confined to the thread of its owner, or guarded by
 * it.
 */
public final class SessionStepper {
  /** The stream of a session carries something each second: after this silence it is broken. */
  public static final Duration SILENCE = Duration.ofSeconds(3);

  /** A heartbeat without an answer is given up after this time. */
  public static final Duration BEAT_LIMIT = Duration.ofSeconds(2);

  /** The last word of an agent is told again after this time, until a leader has written it. */
  public static final long FAREWELL_AGAIN_MILLIS = 50;

  /** The next manager of a small swarm is asked after this time at the latest. */
  public static final long LONGEST_PAUSE_MILLIS = 1_000;

  /** See {@link #leeway}. */
  public static final long LONGEST_LEEWAY_MILLIS = 8_000;

  /** Long enough for a second try of the kernel's, which comes after one second. */
  private static final Duration CONNECT = Duration.ofMillis(1_500);

  /** As long as a busy manager keeps a handshake waiting. */
  private static final Duration CONNECT_IN_A_CROWD = Duration.ofSeconds(5);

  private static final long FIRST_PAUSE_MILLIS = 100;

  /** What a session's handshakes cost a leader. Sooner ones would time out, and be repeated. */
  private static final long MILLIS_PER_NODE = 5;

  /** After an election all agents are back within so many leeways. */
  private static final int CROWDED_LEEWAYS = 8;

  private static final long HURRIED_MILLIS = 50;
  private static final long ALIGNING_MILLIS = 100;

  /** The default period. A drain and the leader's patience with a table do not grow with it. */
  private static final long UNHURRIED_MILLIS = 1_000;

  /** After so many attempts in a row without a session all managers are gone: see below. */
  private static final int GONE = 6;

  private final LongBinaryOperator random;
  private final ManagerPicker picker;
  private Phase phase = Phase.APART;
  private Optional<LeaderRoute> asked = Optional.empty();
  private long connectAtMillis = Long.MIN_VALUE;
  private long pauseMillis = FIRST_PAUSE_MILLIS;
  private long spreadMillis;
  private int failures;
  private boolean beating;
  private long beatAtMillis;
  private long periodMillis;
  private long streamAtMillis;
  private long askedMillis;
  private long insistUntilMillis = Long.MIN_VALUE;
  private long newsWaitMillis = Long.MAX_VALUE;

  private enum Phase {
    APART,
    ASKING,
    OPEN,
    OVER
  }

  /** How an attempt to have a session ended, other than by a redirect. */
  public enum Ending {
    /** No manager opened one. */
    NO_SESSION,
    /** The manager or this node ended it in good order. */
    ENDED,
    /** Nothing was heard any more. */
    BROKEN,
    /** This node is no longer part of the swarm. */
    REMOVED
  }

  /**
   * There is no session yet, and one is wanted at once.
   *
   * @param random a number from its first argument up to its second, which is not included; spreads
   *     the nodes' attempts
   */
  public SessionStepper(LongBinaryOperator random) {
    this.random = random;
    this.picker = new ManagerPicker(random);
  }

  /**
   * What to do now; asked again after each action that was begun and after each event. An action
   * counts as begun when it is returned.
   */
  public SessionAction next(long nowMillis) {
    if (phase == Phase.OVER) {
      return new SessionAction.Nothing();
    }
    if (phase == Phase.APART && nowMillis >= connectAtMillis) {
      phase = Phase.ASKING;
      askedMillis = nowMillis;
      return new SessionAction.Connect();
    }
    if (phase == Phase.OPEN && !beating && nowMillis >= beatDueMillis()) {
      newsWaitMillis = Long.MAX_VALUE;
      beating = true;
      return new SessionAction.Beat();
    }
    return new SessionAction.Await(pause(nowMillis));
  }

  private long pause(long nowMillis) {
    if (phase == Phase.APART) {
      return connectAtMillis - nowMillis;
    }
    return phase == Phase.OPEN && !beating ? beatDueMillis() - nowMillis : Long.MAX_VALUE;
  }

  private long beatDueMillis() {
    return beatAtMillis - Math.max(0, periodMillis - newsWaitMillis);
  }

  /** The next heartbeat has news; one that is under way does not have it. */
  public void hurry() {
    newsWaitMillis = HURRIED_MILLIS;
  }

  /**
   * A keep-alive has come, which the leader sends to all nodes at once. In a large swarm the
   * heartbeats move towards that instant, each a little earlier than due. So they wake the leader
   * once, and not each by itself.
   */
  public void keptAlive(int nodes, long nowMillis) {
    long early = beatAtMillis - nowMillis;
    if (!leeway(nodes).isZero() && early > 0 && early < UNHURRIED_MILLIS - ALIGNING_MILLIS) {
      beatAtMillis -= Math.min(early, ALIGNING_MILLIS);
    }
  }

  /** The next heartbeat has a table or sample that may wait, though not for a long period. */
  public void confirm() {
    newsWaitMillis = Math.min(newsWaitMillis, UNHURRIED_MILLIS);
  }

  /**
   * Whom to ask for the session that is wanted now; empty if no manager is known.
   *
   * @param known all managers that are known now
   * @param self the node that asks
   */
  public Optional<LeaderRoute> pick(List<ManagerAddress> known, NodeId self) {
    asked = picker.next(known, self);
    return asked;
  }

  /**
   * The manager that was asked has opened a session.
   *
   * @param period between the end of a heartbeat and the next one
   */
  public void opened(Duration period, long nowMillis) {
    phase = phase == Phase.OVER ? Phase.OVER : Phase.OPEN;
    failures = 0;
    insistUntilMillis = Long.MIN_VALUE;
    asked.ifPresent(picker::succeeded);
    periodMillis = period.toMillis();
    beatAtMillis = nowMillis;
    long crowded = CROWDED_LEEWAYS * spreadMillis;
    streamAtMillis = nowMillis + (crowded == 0 ? 0 : random.applyAsLong(crowded, 2 * crowded));
  }

  /**
   * Whether heartbeats may go on their stream yet. Its handshake must not delay other nodes'
   * sessions.
   */
  public boolean mayStream(long nowMillis) {
    return nowMillis >= streamAtMillis;
  }

  /** The manager that was asked does not lead: the one that does is asked at once. */
  public void redirected(ManagerAddress leader) {
    asked.ifPresent(route -> picker.redirected(route, leader));
    apart(false, 0);
    insistUntilMillis =
        spreadMillis == 0 ? Long.MIN_VALUE : askedMillis + CONNECT_IN_A_CROWD.toMillis();
    connectAtMillis = Long.MIN_VALUE;
  }

  /**
   * In a large swarm: what {@link #SILENCE} and the limits for answers grow by, and the longest
   * pause between attempts. A timeout closes a connection. So after one pause of the leader all
   * agents would dial anew, and their handshakes would make it late again.
   */
  public static Duration leeway(int nodes) {
    long millis = Math.min(nodes * MILLIS_PER_NODE, LONGEST_LEEWAY_MILLIS);
    return Duration.ofMillis(millis > LONGEST_PAUSE_MILLIS ? millis : 0);
  }

  /** What a heartbeat says of the limit for a silent stream. */
  public static Optional<Duration> patience(int nodes) {
    return Optional.of(leeway(nodes)).filter(more -> !more.isZero()).map(SILENCE::plus);
  }

  /** For connecting and the handshake. One that is given up has cost the manager as much. */
  public static Duration connectLimit(Duration leeway) {
    return leeway.isZero() ? CONNECT : CONNECT_IN_A_CROWD;
  }

  /** So many nodes may be looking for the same leader. */
  public void swarmHas(int nodes) {
    spreadMillis = leeway(nodes).toMillis();
  }

  /** The session has ended, or none came about. */
  public void ended(Ending how, long nowMillis) {
    if (how == Ending.BROKEN) {
      asked.ifPresent(picker::broken);
    } else if (how == Ending.NO_SESSION && nowMillis < insistUntilMillis) {
      // A leader that refuses so soon is crowded. A relay would cost it the same handshakes.
      asked.ifPresent(picker::again);
    }
    apart(how != Ending.NO_SESSION, how == Ending.NO_SESSION ? failures + 1 : 0);
    long longest = Math.max(spreadMillis, pauseMillis);
    connectAtMillis = nowMillis + random.applyAsLong(pauseMillis / 2, longest + 1);
    if (how == Ending.REMOVED) {
      close();
    }
  }

  private void apart(boolean lived, int failed) {
    phase = phase == Phase.OVER ? Phase.OVER : Phase.APART;
    failures = failed;
    pauseMillis = lived ? FIRST_PAUSE_MILLIS : Math.min(2 * pauseMillis, LONGEST_PAUSE_MILLIS);
  }

  /** A heartbeat was answered, or given up: the stream's silence decides about the session. */
  public void beaten(long nowMillis) {
    beating = false;
    beatAtMillis = nowMillis + periodMillis;
  }

  /** No session is wanted any more. */
  public void close() {
    phase = Phase.OVER;
  }

  /** Whether no session will be opened any more. */
  public boolean isOver() {
    return phase == Phase.OVER;
  }

  /**
   * Whether a last word need not wait for a leader. While one is elected the others hold a question
   * for seconds, so that this many attempts fail only where all managers stop, too.
   */
  public boolean managersAreGone() {
    return failures >= GONE;
  }
}

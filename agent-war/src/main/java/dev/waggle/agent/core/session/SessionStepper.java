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
 * session open                    heartbeat under way  Await its answer
 *                                 the period is over   Send
 *                                 urgent heartbeat due Send, 50 ms after the last one
 *                                 early heartbeat due  Send, 1 s after the last one
 *
 * how the last attempt ended      pause before the next one
 * redirected to the leader        none
 * there was a session             50 to 100 ms
 * there was none                  twice as long each time, 0.5 to 1 s at most; with jitter
 * </pre>
 *
 * In a swarm of more than 200 nodes a pause is random, up to 5 ms for each node, and 8 s at most.
 * {@link ManagerPicker} says whom to ask. Confined to the thread of its owner, or guarded by it.
 */
public final class SessionStepper {
  /** The read timeout of a session's stream, which carries a message every second. */
  public static final Duration READ_TIMEOUT = Duration.ofSeconds(3);

  public static final Duration HEARTBEAT_TIMEOUT = Duration.ofSeconds(2);

  /** The retry interval of the stop notice, the last report that says the node stops or leaves. */
  public static final long STOP_NOTICE_RETRY_MILLIS = 50;

  /** The longest pause between connection attempts in a small swarm. */
  public static final long LONGEST_PAUSE_MILLIS = 1_000;

  /** The cap on the {@link #leeway}, the extra time that a large swarm adds to timeouts. */
  public static final long LONGEST_LEEWAY_MILLIS = 8_000;

  /** Allows for one SYN retransmission, which comes after one second. */
  private static final Duration CONNECT_TIMEOUT = Duration.ofMillis(1_500);

  /** The connect timeout in a large swarm: as long as a busy manager may queue a handshake. */
  private static final Duration LARGE_SWARM_CONNECT = Duration.ofSeconds(5);

  private static final long FIRST_PAUSE_MILLIS = 100;

  /** The leader's handshake time per agent. Reconnects are spread so that it can keep up. */
  private static final long MILLIS_PER_NODE = 5;

  /** After an election all agents reconnect within this multiple of the {@link #leeway}. */
  private static final int RECONNECT_LEEWAYS = 8;

  private static final long URGENT_HEARTBEAT_MILLIS = 50;
  private static final long ALIGN_STEP_MILLIS = 100;

  /**
   * The longest delay of a heartbeat that confirms a network table. The leader waits a fixed time
   * for that confirmation, so it cannot be left to the heartbeat period, which may be long.
   */
  private static final long CONFIRM_MILLIS = 1_000;

  private static final int MAX_FAILURES = 6;

  private final LongBinaryOperator random;
  private final ManagerPicker picker;
  private Phase phase = Phase.DISCONNECTED;
  private Optional<LeaderRoute> currentRoute = Optional.empty();
  private long connectAtMillis = Long.MIN_VALUE;
  private long pauseMillis = FIRST_PAUSE_MILLIS;
  private long spreadMillis;
  private int failures;
  private boolean heartbeatInFlight;
  private long heartbeatAtMillis;
  private long periodMillis;
  private long streamAtMillis;
  private long attemptMillis;
  private long retryLeaderUntilMillis = Long.MIN_VALUE;
  private long earlyHeartbeatDelayMillis = Long.MAX_VALUE;

  private enum Phase {
    DISCONNECTED,
    CONNECTING,
    OPEN,
    CLOSED
  }

  /** How an attempt to have a session ended, other than by a redirect. */
  public enum Ending {
    NO_SESSION,
    /** The manager or this node closed the session cleanly. */
    ENDED,
    /** The stream timed out or broke. */
    BROKEN,
    /** This node is no longer part of the swarm. */
    REMOVED
  }

  /**
   * Creates a stepper whose first action is to connect.
   *
   * @param random jitter; returns a number from its first argument to its second, exclusive
   */
  public SessionStepper(LongBinaryOperator random) {
    this.random = random;
    this.picker = new ManagerPicker(random);
  }

  /**
   * Returns the next action. Call it again after each action and each event. An action counts as
   * begun when it is returned.
   */
  public SessionAction next(long nowMillis) {
    if (phase == Phase.CLOSED) {
      return new SessionAction.Nothing();
    }
    if (phase == Phase.DISCONNECTED && nowMillis >= connectAtMillis) {
      phase = Phase.CONNECTING;
      attemptMillis = nowMillis;
      return new SessionAction.Connect();
    }
    if (phase == Phase.OPEN && !heartbeatInFlight && nowMillis >= heartbeatDueMillis()) {
      earlyHeartbeatDelayMillis = Long.MAX_VALUE;
      heartbeatInFlight = true;
      return new SessionAction.SendHeartbeat();
    }
    return new SessionAction.Await(waitMillis(nowMillis));
  }

  private long waitMillis(long nowMillis) {
    if (phase == Phase.DISCONNECTED) {
      return connectAtMillis - nowMillis;
    }
    return phase == Phase.OPEN && !heartbeatInFlight
        ? heartbeatDueMillis() - nowMillis
        : Long.MAX_VALUE;
  }

  private long heartbeatDueMillis() {
    return heartbeatAtMillis - Math.max(0, periodMillis - earlyHeartbeatDelayMillis);
  }

  /** Sends the next heartbeat early, because its content has changed since the last one. */
  public void requestUrgentHeartbeat() {
    earlyHeartbeatDelayMillis = URGENT_HEARTBEAT_MILLIS;
  }

  /**
   * Handles a keep-alive, which the leader sends to all nodes at once. In a large swarm the
   * heartbeats move towards that instant, each a little earlier than due. So they wake the leader
   * once, instead of one by one.
   */
  public void onKeepAlive(int nodes, long nowMillis) {
    long untilHeartbeat = heartbeatAtMillis - nowMillis;
    if (!leeway(nodes).isZero()
        && untilHeartbeat > 0
        && untilHeartbeat < CONFIRM_MILLIS - ALIGN_STEP_MILLIS) {
      heartbeatAtMillis -= Math.min(untilHeartbeat, ALIGN_STEP_MILLIS);
    }
  }

  /** Sends the next heartbeat within a second, to confirm a network table or report usage. */
  public void requestEarlyHeartbeat() {
    earlyHeartbeatDelayMillis = Math.min(earlyHeartbeatDelayMillis, CONFIRM_MILLIS);
  }

  /** Picks the manager that node {@code self} tries now; empty if no manager is known. */
  public Optional<LeaderRoute> pick(List<ManagerAddress> managers, NodeId self) {
    currentRoute = picker.next(managers, self);
    return currentRoute;
  }

  /**
   * The manager that was asked has opened a session.
   *
   * @param period between the end of a heartbeat and the next one
   */
  public void onOpened(Duration period, long nowMillis) {
    phase = phase == Phase.CLOSED ? Phase.CLOSED : Phase.OPEN;
    failures = 0;
    retryLeaderUntilMillis = Long.MIN_VALUE;
    currentRoute.ifPresent(picker::onSuccess);
    periodMillis = period.toMillis();
    heartbeatAtMillis = nowMillis;
    long reconnectMillis = RECONNECT_LEEWAYS * spreadMillis;
    streamAtMillis =
        nowMillis
            + (reconnectMillis == 0 ? 0 : random.applyAsLong(reconnectMillis, 2 * reconnectMillis));
  }

  /**
   * Whether heartbeats may switch from single requests to a streaming connection. A large swarm
   * delays that, so that the extra handshake does not slow down agents that are still reconnecting.
   */
  public boolean mayStream(long nowMillis) {
    return nowMillis >= streamAtMillis;
  }

  /** Records a redirect to the leader, which is tried at once. */
  public void onRedirect(ManagerAddress leader) {
    currentRoute.ifPresent(route -> picker.onRedirect(route, leader));
    markDisconnected(false, 0);
    retryLeaderUntilMillis =
        spreadMillis == 0 ? Long.MIN_VALUE : attemptMillis + LARGE_SWARM_CONNECT.toMillis();
    connectAtMillis = Long.MIN_VALUE;
  }

  /**
   * Returns the extra time that a large swarm adds to {@link #READ_TIMEOUT} and the response
   * timeouts. It is also the longest pause between attempts. Without it, one stall of the leader
   * would make all agents reconnect, and their handshakes would make it late again.
   */
  public static Duration leeway(int nodes) {
    long millis = Math.min(nodes * MILLIS_PER_NODE, LONGEST_LEEWAY_MILLIS);
    return Duration.ofMillis(millis > LONGEST_PAUSE_MILLIS ? millis : 0);
  }

  /** Returns the stream timeout that a heartbeat announces; empty for the default. */
  public static Optional<Duration> timeout(int nodes) {
    return Optional.of(leeway(nodes)).filter(more -> !more.isZero()).map(READ_TIMEOUT::plus);
  }

  /** Longer in a large swarm, because a handshake that times out still costs the manager CPU. */
  public static Duration connectTimeout(Duration leeway) {
    return leeway.isZero() ? CONNECT_TIMEOUT : LARGE_SWARM_CONNECT;
  }

  /** Sets the swarm's size, which determines how widely reconnects are spread. */
  public void setSwarmSize(int nodes) {
    spreadMillis = leeway(nodes).toMillis();
  }

  /** Records that the session has ended, or could not be opened. */
  public void onEnded(Ending ending, long nowMillis) {
    if (ending == Ending.BROKEN) {
      currentRoute.ifPresent(picker::onBroken);
    } else if (ending == Ending.NO_SESSION && nowMillis < retryLeaderUntilMillis) {
      // An early failure means an overloaded leader. Retry it, since a relay would not spare it.
      currentRoute.ifPresent(picker::retry);
    }
    markDisconnected(ending != Ending.NO_SESSION, ending == Ending.NO_SESSION ? failures + 1 : 0);
    long longest = Math.max(spreadMillis, pauseMillis);
    connectAtMillis = nowMillis + random.applyAsLong(pauseMillis / 2, longest + 1);
    if (ending == Ending.REMOVED) {
      close();
    }
  }

  private void markDisconnected(boolean hadSession, int failureCount) {
    phase = phase == Phase.CLOSED ? Phase.CLOSED : Phase.DISCONNECTED;
    failures = failureCount;
    pauseMillis = hadSession ? FIRST_PAUSE_MILLIS : Math.min(2 * pauseMillis, LONGEST_PAUSE_MILLIS);
  }

  /** Records the end of a heartbeat, even a failed one: only the stream can end the session. */
  public void heartbeatDone(long nowMillis) {
    heartbeatInFlight = false;
    heartbeatAtMillis = nowMillis + periodMillis;
  }

  public void close() {
    phase = Phase.CLOSED;
  }

  public boolean isClosed() {
    return phase == Phase.CLOSED;
  }

  /**
   * Whether the stop notice should stop waiting for a leader. During an election managers hold each
   * request for seconds, so this many attempts fail only if all managers are stopping too.
   */
  public boolean managersAreGone() {
    return failures >= MAX_FAILURES;
  }
}

package dev.waggle.manager.adapter.gate.upstream;

import dev.waggle.manager.core.state.decision.LeaderErrors;
import io.netty.channel.EventLoop;
import io.netty.util.concurrent.ScheduledFuture;
import java.time.Duration;
import java.util.Optional;
import java.util.concurrent.TimeUnit;
import org.jspecify.annotations.Nullable;

/**
 * Finds the leader for one request. Waits for a limited time if there is none, retries if it is
 * unreachable, and notices if it loses leadership before it answers. Touched by the exchange's
 * event loop only.
 *
 * <p>The search restarts if the connection breaks, or the leader did not process the request.
 */
public final class LeaderSearch {
  private static final String NOT_LEADER =
      "the request was forwarded already and this manager is not the leader";

  private static final long RETRY_MILLIS = 100;

  private static final long LONGEST_REDIAL_MILLIS = 800;
  private static final long LAST_DIAL_NANOS = TimeUnit.SECONDS.toNanos(2);

  /** How long to wait for a deposed leader to answer a request that it has received. */
  private static final long DEPOSED_GRACE_MILLIS = 500;

  /** The request's callbacks. */
  public interface RequestSender {
    void sendTo(Target target);

    /** Called if no leader can be reached. */
    void noLeader(int status, String message);

    /** Called to stop waiting for a leader that has not begun to answer. */
    void abandon(Throwable cause);
  }

  private final LeaderView leaders;
  private final LeaderChanges changes;
  private final Dialer dialer;
  private final EventLoop loop;
  private final Duration timeout;
  private final RequestSender sender;
  private final int ownPort;
  private final boolean hereOnly;
  private final Runnable listener;
  private long endNanos;
  private @Nullable ScheduledFuture<?> timer;
  private Optional<Target.Leader> chosen = Optional.empty();
  private long redialMillis = RETRY_MILLIS;
  private boolean sent;
  private boolean pastFirstAttempt;

  /** Set while the request is on a pooled connection and nothing shows that the leader lives. */
  private @Nullable LeaderProbe probe;

  private boolean ended;
  private String lastFailure = "";

  /**
   * @param hereOnly for a request that another manager forwarded to this one: it waits for this
   *     node to lead and goes nowhere else
   */
  public LeaderSearch(
      Backends backends, Duration timeout, EventLoop loop, RequestSender sender, boolean hereOnly) {
    this.leaders = backends.leaders();
    this.changes = backends.leaderChanges();
    this.dialer = backends.dialer();
    this.ownPort = backends.serverPort().get();
    this.timeout = timeout;
    this.loop = loop;
    this.sender = sender;
    this.hereOnly = hereOnly;
    this.listener = () -> loop.execute(this::onLeaderChange);
  }

  /** Starts the search. It fails at once if the swarm has had no leader for a long time. */
  public void begin() {
    changes.add(listener);
    endNanos = System.nanoTime() + timeout.toNanos();
    startTimer(-changes.timeLeaderless().toNanos());
    check();
    pastFirstAttempt = true;
  }

  /** Whether the request has all its time left, enough to find out that a connection is dead. */
  public boolean isFirstAttempt() {
    return !pastFirstAttempt;
  }

  /** Searches again after the connection broke. The same leader may be found. */
  public void onBroken() {
    // A dead pooled connection counts as a failed dial: the timeout does not restart.
    if (probe == null) {
      endNanos = System.nanoTime() + timeout.toNanos();
    }
    checkAgain(0);
  }

  /** Searches again after the leader did not process the request. False if it gives up. */
  public boolean retryUndecided() {
    long left = TimeUnit.NANOSECONDS.toMillis(endNanos - System.nanoTime());
    if (hereOnly || left <= RETRY_MILLIS) {
      return false;
    }
    // Extend the timeout, so that the search ends with an answer, not in the middle of a dial.
    checkAgain(LAST_DIAL_NANOS);
    return true;
  }

  private void checkAgain(long extraNanos) {
    stopProbe();
    sent = false;
    lastFailure = "";
    startTimer(extraNanos);
    checkLater(RETRY_MILLIS);
  }

  private void checkLater(long millis) {
    loop.schedule(
        () -> {
          if (!sent) {
            chosen = Optional.empty();
            check();
          }
        },
        millis,
        TimeUnit.MILLISECONDS);
  }

  private void check() {
    if (ended || sent) {
      return;
    }
    if (leaders.thisNodeLeads() || !leaders.isManager()) {
      chosen = Optional.empty();
      sender.sendTo(new Target.Server(ownPort));
      return;
    }
    Optional<Target.Leader> leader =
        leaders.leader().map(l -> new Target.Leader(l.addr(), l.nodeId()));
    if (hereOnly) {
      leader.ifPresent(_ -> sender.noLeader(503, NOT_LEADER));
    } else if (!leader.equals(chosen)) {
      chosen = leader;
      leader.ifPresent(sender::sendTo);
    }
  }

  private void onLeaderChange() {
    if (!sent) {
      check();
    } else if (chosen.isPresent() && !leads(chosen.get())) {
      Target.Leader old = chosen.get();
      loop.schedule(
          () -> {
            if (!ended && sent && chosen.filter(old::equals).isPresent() && !leads(old)) {
              sender.abandon(new IllegalStateException("another manager leads"));
            }
          },
          probe == null ? DEPOSED_GRACE_MILLIS : 0,
          TimeUnit.MILLISECONDS);
    }
  }

  private boolean leads(Target.Leader leader) {
    return leaders.leader().filter(l -> l.nodeId().equals(leader.nodeId())).isPresent();
  }

  /**
   * Redials after a failed connect, with backoff: the leader may be refusing handshakes because it
   * has too many. A new leader is dialed at once.
   */
  public void dialFailed(Throwable cause) {
    lastFailure = String.valueOf(cause.getMessage());
    checkLater(redialMillis);
    redialMillis = Math.min(2 * redialMillis, LONGEST_REDIAL_MILLIS);
  }

  /**
   * Records that the request was sent.
   *
   * @param pooled whether the connection was reused, so no handshake has proved the leader alive
   */
  public void onSent(BackendHandler backend, boolean pooled) {
    sent = true;
    stopTimer();
    if (pooled && backend.target() instanceof Target.Leader) {
      probe = new LeaderProbe(dialer, backend, this::stopProbe, sender::abandon);
    }
  }

  private void stopProbe() {
    if (probe != null) {
      probe.cancel();
      probe = null;
    }
  }

  private void onTimeout() {
    if (ended || sent) {
      return;
    }
    Optional<LeaderView.Leader> leader = leaders.leader();
    if (leader.isEmpty()) {
      sender.noLeader(500, LeaderErrors.NO_LEADER.message());
    } else if (endNanos - System.nanoTime() > 0) {
      startTimer(0);
    } else {
      sender.noLeader(
          503,
          "rpc error: code = Unavailable desc = cannot reach the leader "
              + leader.get().nodeId()
              + " at "
              + leader.get().addr()
              + (lastFailure.isEmpty() ? "" : ": " + lastFailure));
    }
  }

  public void end() {
    ended = true;
    changes.remove(listener);
    stopProbe();
    stopTimer();
  }

  private void startTimer(long extraNanos) {
    stopTimer();
    long left = endNanos - System.nanoTime() + extraNanos;
    timer = loop.schedule(this::onTimeout, left, TimeUnit.NANOSECONDS);
  }

  private void stopTimer() {
    if (timer != null) {
      timer.cancel(false);
      timer = null;
    }
  }
}

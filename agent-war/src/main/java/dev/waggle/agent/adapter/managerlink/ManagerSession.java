package dev.waggle.agent.adapter.managerlink;

import dev.waggle.agent.adapter.managerlink.ManagerClient.Session;
import dev.waggle.agent.core.session.LeaderRoute;
import dev.waggle.agent.core.session.SessionAction;
import dev.waggle.agent.core.session.SessionStepper;
import dev.waggle.agent.core.session.SessionStepper.Ending;
import dev.waggle.model.id.NodeId;
import dev.waggle.model.meta.FrozenText;
import dev.waggle.node.Threads;
import dev.waggle.protocol.AgentMessage;
import dev.waggle.protocol.ManagerAddress;
import dev.waggle.protocol.ManagerMessage;
import dev.waggle.protocol.StopNotice;
import java.lang.System.Logger;
import java.lang.System.Logger.Level;
import java.time.Duration;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.BlockingQueue;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.concurrent.LinkedBlockingQueue;
import java.util.concurrent.RejectedExecutionException;
import java.util.concurrent.TimeUnit;
import java.util.function.Consumer;
import java.util.random.RandomGenerator;

/**
 * The session with the managers. It runs the actions of {@link SessionStepper} while the node is in
 * a swarm. Two threads share them: one opens a session and reads its stream, while the other sends
 * heartbeats. Each status report has its own thread, so a hung report cannot delay the next
 * session.
 */
public final class ManagerSession implements AutoCloseable {
  private static final Logger LOG = System.getLogger(ManagerSession.class.getName());
  private static final Duration JOIN_TIMEOUT = Duration.ofSeconds(3);
  private static final Duration LOG_INTERVAL = Duration.ofSeconds(60);

  private final ManagerClient managers;
  private final SessionEvents events;
  private final SessionStepper stepper; // guarded by this
  private final Thread[] threads = {
    Threads.daemon("waggle-agent-session-1", this::work),
    Threads.daemon("waggle-agent-session-2", this::work)
  };
  private final ExecutorService reporter =
      Executors.newCachedThreadPool(work -> Threads.daemon("waggle-agent-report", work));
  private volatile Optional<ActiveSession> active = Optional.empty();

  /** The node count that the leader sent. Needed until a new node has the list of nodes. */
  private volatile int reportedSwarmSize;

  private final OfferedTable table = new OfferedTable();
  private final ThrottledLog throttledLog = new ThrottledLog(LOG, LOG_INTERVAL);

  private record ActiveSession(Session session, Thread reader) {}

  /**
   * Nothing happens before {@link #start}.
   *
   * @param random the source of jitter for reconnects
   */
  public ManagerSession(ManagerClient managers, SessionEvents events, RandomGenerator random) {
    this.managers = managers;
    this.events = events;
    this.stepper = new SessionStepper(random::nextLong);
  }

  public void start() {
    List.of(threads).forEach(Thread::start);
  }

  /**
   * Sends statuses in the current session, on another thread.
   *
   * @param whenDone whether they were acknowledged
   */
  public void report(AgentMessage.Statuses statuses, Consumer<Boolean> whenDone) {
    Optional<ActiveSession> current = active;
    if (current.isEmpty()) {
      whenDone.accept(false);
      return;
    }
    reporter.execute(() -> whenDone.accept(tryReport(current.get().session(), statuses)));
  }

  /** Sends the next heartbeat early, because its content has changed. */
  public void heartbeatEarly() {
    signal(SessionStepper::requestUrgentHeartbeat);
  }

  /** Sends the next heartbeat within a second, to confirm a network table or report usage. */
  public void heartbeatSoon() {
    signal(SessionStepper::requestEarlyHeartbeat);
  }

  /** Ends the given session if it is the current one. A new session is then opened. */
  public synchronized void end(Session session) {
    active.filter(o -> o.session().equals(session)).ifPresent(o -> o.reader().interrupt());
  }

  /**
   * Sends the stop notice, a last report that this node is stopping or leaving. Call {@link #close}
   * afterwards. Blocks until a leader has committed the report, for {@code timeout} at most. The
   * report is sent again in each new session, because a lost leader may never answer. Returns early
   * if all managers are stopping too.
   *
   * @return whether the report was committed
   */
  public boolean sendStopNotice(StopNotice why, Duration timeout) {
    AgentMessage.Statuses finalReport =
        new AgentMessage.Statuses(false, List.of(), Optional.of(why));
    BlockingQueue<StopNoticeResult> answers = new LinkedBlockingQueue<>();
    Optional<Session> sentIn = Optional.empty();
    long end = System.nanoTime() + timeout.toNanos();
    while (mayReachManagers() && System.nanoTime() < end) {
      Optional<Session> current = active.map(ActiveSession::session);
      if (current.isPresent() && !current.equals(sentIn)) {
        Session to = current.get();
        try {
          reporter.execute(() -> answers.add(new StopNoticeResult(to, tryReport(to, finalReport))));
        } catch (RejectedExecutionException _) {
          return false; // closed meanwhile
        }
        sentIn = current;
      }
      try {
        StopNoticeResult result =
            answers.poll(SessionStepper.STOP_NOTICE_RETRY_MILLIS, TimeUnit.MILLISECONDS);
        if (result != null && result.committed()) {
          return true;
        }
        if (result != null && sentIn.equals(Optional.of(result.to()))) {
          Thread.sleep(SessionStepper.STOP_NOTICE_RETRY_MILLIS);
          sentIn = Optional.empty();
        }
      } catch (InterruptedException _) {
        Thread.currentThread().interrupt();
        return false;
      }
    }
    return false;
  }

  private record StopNoticeResult(Session to, boolean committed) {}

  private synchronized boolean mayReachManagers() {
    return !stepper.isClosed() && !stepper.managersAreGone();
  }

  /** Stops all threads without notifying the managers. */
  @Override
  public void close() {
    signal(SessionStepper::close);
    reporter.shutdownNow();
    Threads.end(JOIN_TIMEOUT, threads);
  }

  private void work() {
    while (true) {
      switch (awaitAction()) {
        case SessionAction.Connect _ -> connect();
        case SessionAction.SendHeartbeat _ -> {
          active.ifPresent(current -> sendHeartbeat(current.session()));
          signal(step -> step.heartbeatDone(nowMillis()));
        }
        case SessionAction.Await _ -> {} // awaitAction has waited
        case SessionAction.Nothing _ -> {
          return;
        }
      }
    }
  }

  private synchronized SessionAction awaitAction() {
    SessionAction next = stepper.next(nowMillis());
    while (next instanceof SessionAction.Await await) {
      try {
        TimeUnit.MILLISECONDS.timedWait(this, await.millis());
      } catch (InterruptedException _) {
        LOG.log(Level.DEBUG, "interrupted; checking whether the agent is stopping");
      }
      next = stepper.next(nowMillis());
    }
    return next;
  }

  /** Passes an event to the stepper and wakes the threads: an action may now be due earlier. */
  private synchronized void signal(Consumer<SessionStepper> event) {
    event.accept(stepper);
    notifyAll();
  }

  private static long nowMillis() {
    return TimeUnit.NANOSECONDS.toMillis(System.nanoTime());
  }

  /**
   * Runs one session and catches all failures, because a node that loses this thread never
   * reconnects. Interceptors may throw undeclared exceptions, and class loading throws errors.
   */
  private void connect() {
    Ending outcome = Ending.NO_SESSION;
    try {
      outcome = trySession();
    } catch (ManagerFailure.NotLeader redirect) {
      signal(step -> step.onRedirect(redirect.leader()));
      return;
    } catch (RuntimeException | Error fault) {
      throttledLog.log("not connected to a manager yet: " + fault, Level.ERROR);
    }
    Ending ending = outcome;
    int nodes = swarmSize();
    signal(step -> {
      step.setSwarmSize(nodes);
      step.onEnded(ending, nowMillis());
    });
    if (ending == Ending.REMOVED) {
      events.onRemoved();
    }
  }

  private int swarmSize() {
    return Math.max(reportedSwarmSize, events.networkTable().nodes().size());
  }

  private Ending trySession() {
    Optional<AgentMessage.Hello> hello = events.hello();
    if (hello.isEmpty()) {
      return Ending.NO_SESSION;
    }
    Optional<LeaderRoute> route = pickRoute(events.knownManagers(), hello.get().nodeId());
    if (route.isEmpty()) {
      throttledLog.log("no manager is known", Level.WARNING);
      return Ending.NO_SESSION;
    }
    try {
      AgentMessage.Hello message =
          hello
              .get()
              .withEpoch(events.maxEpoch(route.get().manager()))
              .withTable(table.offer(events.networkTable()));
      managers.extendTimeouts(SessionStepper.leeway(swarmSize()));
      ManagerMessage.SessionStarted started = managers.open(route.get(), message);
      reportedSwarmSize = started.nodes().orElse(0);
      return runSession(
          new Session(route.get(), started.sessionId(), started.heartbeatStream()), started);
    } catch (ManagerFailure.NotLeader redirect) {
      throw redirect;
    } catch (ManagerFailure.Removed e) {
      return isCurrent(e) ? Ending.REMOVED : Ending.NO_SESSION;
    } catch (ManagerFailure.LaterEpoch e) {
      events.refusedByLaterEpoch(e.epoch(), route.get().manager());
      throttledLog.log("not connected to a manager yet: " + e.getMessage(), Level.INFO);
    } catch (ManagerFailure.Refused e) {
      throttledLog.log("the managers refuse this node: " + e.getMessage(), Level.ERROR);
    } catch (Exception e) {
      String why = String.valueOf(e.getMessage());
      boolean unlisted = FrozenText.UNLISTED_KEY.isIn(why);
      if (unlisted) {
        events.onKeyUnlisted();
      }
      throttledLog.log(
          "not connected to a manager yet: " + why, unlisted ? Level.WARNING : Level.INFO);
    } catch (Error fault) {
      throttledLog.log("not connected to a manager yet", fault);
    }
    return Ending.NO_SESSION;
  }

  private synchronized Optional<LeaderRoute> pickRoute(
      List<ManagerAddress> addresses, NodeId self) {
    return stepper.pick(addresses, self);
  }

  private Ending runSession(Session session, ManagerMessage.SessionStarted started) {
    // Set first, because the callback may end the session.
    active = Optional.of(new ActiveSession(session, Thread.currentThread()));
    events.onOpened(session, started);
    signal(step -> step.onOpened(started.heartbeatPeriod(), nowMillis()));
    throttledLog.reset();
    String why = "the stream was closed";
    Ending outcome = Ending.ENDED;
    try {
      managers.extendTimeouts(SessionStepper.leeway(swarmSize()));
      managers.assignments(session, message -> onMessage(session, message));
    } catch (ManagerFailure.Removed e) {
      outcome = isCurrent(e) ? Ending.REMOVED : Ending.ENDED;
      why = String.valueOf(e.getMessage());
    } catch (Exception e) {
      outcome = Thread.currentThread().isInterrupted() ? Ending.ENDED : Ending.BROKEN;
      why = String.valueOf(e.getMessage());
    } catch (Error fault) {
      why = fault.toString();
      throttledLog.log("the session with the managers failed", fault);
    } finally {
      clearSession();
      managers.release(session);
    }
    events.onEnded(session, why);
    return outcome;
  }

  /** Also clears the interrupt flag, which was meant only to end this session. */
  private synchronized void clearSession() {
    active = Optional.empty();
    if (Thread.interrupted()) {
      LOG.log(Level.DEBUG, "this node closed the session");
    }
  }

  private boolean isCurrent(ManagerFailure.Removed message) {
    boolean current = events.isCurrent(message.fence());
    if (!current) {
      throttledLog.log(
          "ignoring a manager that says this node was removed: its state is older than this node's: "
              + message.fence(),
          Level.WARNING);
    }
    return current;
  }

  private void onMessage(Session session, ManagerMessage message) {
    if (message instanceof ManagerMessage.NodeRemoved removed) {
      throw new ManagerFailure.Removed(removed.fence());
    }
    if (message instanceof ManagerMessage.KeepAlive) {
      int nodes = swarmSize();
      if (!SessionStepper.leeway(nodes).isZero()) {
        signal(step -> step.onKeepAlive(nodes, nowMillis()));
      }
    }
    events.onMessage(session, table.complete(message));
  }

  private void sendHeartbeat(Session session) {
    try {
      int nodes = swarmSize();
      managers.extendTimeouts(SessionStepper.leeway(nodes));
      managers.heartbeat(
          mayStream() ? session : new Session(session.route(), session.id()),
          events.heartbeat().withTimeout(SessionStepper.timeout(nodes)));
    } catch (ManagerFailure.NoSession | ManagerFailure.NotLeader _) {
      end(session);
    } catch (Exception | Error e) {
      // Only the stream's timeout ends the session, and the next heartbeat is sent anyway. The
      // retry interceptor may throw an undeclared InterruptedException.
      LOG.log(Level.DEBUG, "a heartbeat failed: {0}", e.toString());
    }
  }

  private synchronized boolean mayStream() {
    return stepper.mayStream(nowMillis());
  }

  private boolean tryReport(Session session, AgentMessage.Statuses statuses) {
    try {
      managers.report(session, statuses);
      return true;
    } catch (ManagerFailure.NoSession | ManagerFailure.NotLeader _) {
      end(session);
      return false;
    } catch (Exception | Error e) {
      LOG.log(Level.DEBUG, "a status report failed: {0}", e.toString());
      return false;
    }
  }
}

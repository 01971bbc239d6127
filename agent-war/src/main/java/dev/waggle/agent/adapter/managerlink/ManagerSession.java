package dev.waggle.agent.adapter.managerlink;

import dev.waggle.agent.adapter.managerlink.ManagerClient.Session;
import dev.waggle.agent.core.session.LeaderRoute;
import dev.waggle.agent.core.session.SessionAction;
import dev.waggle.agent.core.session.SessionStepper;
import dev.waggle.agent.core.session.SessionStepper.Ending;
import dev.waggle.model.id.NodeId;
import dev.waggle.node.AgentDirectory;
import dev.waggle.node.Threads;
import dev.waggle.protocol.AgentMessage;
import dev.waggle.protocol.Farewell;
import dev.waggle.protocol.Fence;
import dev.waggle.protocol.ManagerAddress;
import dev.waggle.protocol.ManagerMessage;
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
  private static final Duration END = Duration.ofSeconds(3);
  private static final Duration QUIET = Duration.ofSeconds(60);

  private final ManagerClient managers;
  private final SessionEvents events;
  private final SessionStepper stepper; // guarded by this
  private final Thread[] threads = {
    Threads.daemon("waggle-agent-session-1", this::work),
    Threads.daemon("waggle-agent-session-2", this::work)
  };
  private final ExecutorService reporter =
      Executors.newCachedThreadPool(work -> Threads.daemon("waggle-agent-report", work));
  private volatile Optional<Open> open = Optional.empty();

  /** The node count that the leader sent. Needed until a new node has the list of nodes. */
  private volatile int reportedSwarmSize;

  private final OfferedTable table = new OfferedTable();
  private final ThrottledLog throttledLog = new ThrottledLog(LOG, QUIET);

  private record Open(Session session, Thread reader) {}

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
    Optional<Open> current = open;
    if (current.isEmpty()) {
      whenDone.accept(false);
      return;
    }
    reporter.execute(() -> whenDone.accept(reported(current.get().session(), statuses)));
  }

  /** Sends the next heartbeat early, because its content has changed. */
  public void hurry() {
    signal(SessionStepper::hurry);
  }

  /** Sends the next heartbeat within a second, to confirm a network table or report usage. */
  public void confirm() {
    signal(SessionStepper::confirm);
  }

  /** Ends the given session if it is the current one. A new session is then opened. */
  public synchronized void end(Session session) {
    open.filter(o -> o.session().equals(session)).ifPresent(o -> o.reader().interrupt());
  }

  /**
   * Sends the farewell, a last report that this node is stopping or leaving. Call {@link #close}
   * afterwards. Blocks until a leader has committed the report, for {@code timeout} at most. The
   * report is sent again in each new session, because a lost leader may never answer. Returns early
   * if all managers are stopping too.
   *
   * @return whether the report was committed
   */
  public boolean farewell(Farewell why, Duration timeout) {
    AgentMessage.Statuses last = new AgentMessage.Statuses(false, List.of(), Optional.of(why));
    BlockingQueue<FarewellResult> answers = new LinkedBlockingQueue<>();
    Optional<Session> asked = Optional.empty();
    long end = System.nanoTime() + timeout.toNanos();
    while (mayReachManagers() && System.nanoTime() < end) {
      Optional<Session> current = open.map(Open::session);
      if (current.isPresent() && !current.equals(asked)) {
        Session to = current.get();
        try {
          reporter.execute(() -> answers.add(new FarewellResult(to, reported(to, last))));
        } catch (RejectedExecutionException e) {
          return false; // closed meanwhile
        }
        asked = current;
      }
      try {
        FarewellResult result =
            answers.poll(SessionStepper.FAREWELL_AGAIN_MILLIS, TimeUnit.MILLISECONDS);
        if (result != null && result.taken()) {
          return true;
        }
        if (result != null && asked.equals(Optional.of(result.to()))) {
          Thread.sleep(SessionStepper.FAREWELL_AGAIN_MILLIS);
          asked = Optional.empty();
        }
      } catch (InterruptedException e) {
        Thread.currentThread().interrupt();
        return false;
      }
    }
    return false;
  }

  private record FarewellResult(Session to, boolean taken) {}

  private synchronized boolean mayReachManagers() {
    return !stepper.isOver() && !stepper.managersAreGone();
  }

  /** Stops all threads without notifying the managers. */
  @Override
  public void close() {
    signal(SessionStepper::close);
    reporter.shutdownNow();
    Threads.end(END, threads);
  }

  private void work() {
    SessionAction next = awaited();
    while (!(next instanceof SessionAction.Nothing)) {
      if (next instanceof SessionAction.Connect) {
        connect();
      } else if (next instanceof SessionAction.Beat) {
        open.ifPresent(current -> beat(current.session()));
        signal(step -> step.heartbeatDone(nowMillis()));
      } else {
        throw new AssertionError("no such action: " + next);
      }
      next = awaited();
    }
  }

  private synchronized SessionAction awaited() {
    SessionAction next = stepper.next(nowMillis());
    while (next instanceof SessionAction.Await await) {
      try {
        TimeUnit.MILLISECONDS.timedWait(this, await.millis());
      } catch (InterruptedException e) {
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
    Ending how = Ending.NO_SESSION;
    try {
      how = attempt();
    } catch (ManagerFailure.NotLeader elsewhere) {
      signal(step -> step.redirected(elsewhere.leader()));
      return;
    } catch (RuntimeException | Error fault) {
      throttledLog.log("not connected to a manager yet: " + fault, Level.ERROR);
    }
    Ending ending = how;
    int nodes = swarmSize();
    signal(
        step -> {
          step.swarmHas(nodes);
          step.ended(ending, nowMillis());
        });
    if (ending == Ending.REMOVED) {
      events.removed();
    }
  }

  private int swarmSize() {
    return Math.max(reportedSwarmSize, events.heldTable().nodes().size());
  }

  private Ending attempt() {
    Optional<AgentMessage.Hello> hello = events.hello();
    if (hello.isEmpty()) {
      return Ending.NO_SESSION;
    }
    Optional<LeaderRoute> route = pick(events.knownManagers(), hello.get().nodeId());
    if (route.isEmpty()) {
      throttledLog.log("no manager is known", Level.WARNING);
      return Ending.NO_SESSION;
    }
    try {
      AgentMessage.Hello message =
          hello
              .get()
              .following(events.follows(route.get().manager()))
              .withTable(table.offer(events.heldTable()));
      managers.extendTimeouts(SessionStepper.leeway(swarmSize()));
      ManagerMessage.SessionStarted started = managers.open(route.get(), message);
      reportedSwarmSize = started.nodes().orElse(0);
      return runSession(
          new Session(route.get(), started.sessionId(), started.heartbeatStream()), started);
    } catch (ManagerFailure.NotLeader elsewhere) {
      throw elsewhere;
    } catch (ManagerFailure.Removed e) {
      return isCurrent(e) ? Ending.REMOVED : Ending.NO_SESSION;
    } catch (ManagerFailure.LaterEpoch e) {
      events.refusedByLaterEpoch(e.epoch(), route.get().manager());
      throttledLog.log("not connected to a manager yet: " + e.getMessage(), Level.INFO);
    } catch (ManagerFailure.Refused e) {
      throttledLog.log("the managers refuse this node: " + e.getMessage(), Level.ERROR);
    } catch (Exception e) {
      String why = String.valueOf(e.getMessage());
      boolean unlisted = why.contains(AgentDirectory.UNLISTED_REFUSAL);
      if (unlisted) {
        events.unlisted();
      }
      throttledLog.log(
          "not connected to a manager yet: " + why, unlisted ? Level.WARNING : Level.INFO);
    } catch (Error fault) {
      throttledLog.log("not connected to a manager yet", fault);
    }
    return Ending.NO_SESSION;
  }

  private synchronized Optional<LeaderRoute> pick(List<ManagerAddress> known, NodeId self) {
    return stepper.pick(known, self);
  }

  private Ending runSession(Session session, ManagerMessage.SessionStarted started) {
    // Set first, because the callback may end the session.
    open = Optional.of(new Open(session, Thread.currentThread()));
    events.opened(session, started);
    signal(step -> step.opened(started.heartbeatPeriod(), nowMillis()));
    throttledLog.forget();
    String why = "the stream was closed";
    Ending how = Ending.ENDED;
    try {
      managers.extendTimeouts(SessionStepper.leeway(swarmSize()));
      managers.assignments(session, message -> take(session, message));
    } catch (ManagerFailure.Removed e) {
      how = isCurrent(e) ? Ending.REMOVED : Ending.ENDED;
      why = String.valueOf(e.getMessage());
    } catch (Exception e) {
      how = Thread.currentThread().isInterrupted() ? Ending.ENDED : Ending.BROKEN;
      why = String.valueOf(e.getMessage());
    } catch (Error fault) {
      why = fault.toString();
      throttledLog.log("the session with the managers failed", fault);
    } finally {
      clearSession();
      managers.ended(session);
    }
    events.ended(session, why);
    return how;
  }

  /** Also clears the interrupt flag, which was meant only to end this session. */
  private synchronized void clearSession() {
    open = Optional.empty();
    if (Thread.interrupted()) {
      LOG.log(Level.DEBUG, "this node closed the session");
    }
  }

  private boolean isCurrent(ManagerFailure.Removed message) {
    boolean current = events.isCurrent(message.fence());
    if (!current) {
      throttledLog.log(
          "ignoring a manager that says this node was removed: its state is older than this node's: "
              + message.fence().map(Fence::toString).orElse(""),
          Level.WARNING);
    }
    return current;
  }

  private void take(Session session, ManagerMessage message) {
    if (message instanceof ManagerMessage.NodeRemoved removed) {
      throw new ManagerFailure.Removed(removed.fence());
    }
    if (message instanceof ManagerMessage.KeepAlive) {
      int nodes = swarmSize();
      if (!SessionStepper.leeway(nodes).isZero()) {
        signal(step -> step.keptAlive(nodes, nowMillis()));
      }
    }
    events.onMessage(session, table.complete(message));
  }

  private void beat(Session session) {
    try {
      int nodes = swarmSize();
      managers.extendTimeouts(SessionStepper.leeway(nodes));
      managers.heartbeat(
          mayStream() ? session : new Session(session.route(), session.id()),
          events.heartbeat().withTimeout(SessionStepper.timeout(nodes)));
    } catch (ManagerFailure.NoSession | ManagerFailure.NotLeader e) {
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

  private boolean reported(Session session, AgentMessage.Statuses statuses) {
    try {
      managers.report(session, statuses);
      return true;
    } catch (ManagerFailure.NoSession | ManagerFailure.NotLeader e) {
      end(session);
      return false;
    } catch (Exception | Error e) {
      LOG.log(Level.DEBUG, "a status report failed: {0}", e.toString());
      return false;
    }
  }
}

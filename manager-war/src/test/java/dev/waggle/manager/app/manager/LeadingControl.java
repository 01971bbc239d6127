package dev.waggle.manager.app.manager;

import static dev.waggle.manager.core.Clusters.cluster;
import static dev.waggle.manager.core.Clusters.clusterWith;
import static dev.waggle.manager.core.Clusters.node;
import static dev.waggle.manager.core.Clusters.nodeId;

import dev.waggle.manager.core.agents.dispatch.AgentDispatch;
import dev.waggle.manager.core.agents.dispatch.Dispatcher.HeartbeatResult;
import dev.waggle.manager.core.agents.dispatch.ProbeRequest;
import dev.waggle.manager.core.agents.dispatch.ProbeResult;
import dev.waggle.manager.core.state.Applied;
import dev.waggle.manager.core.state.ClusterState;
import dev.waggle.manager.core.state.StateReducer;
import dev.waggle.manager.core.state.Transaction;
import dev.waggle.manager.core.state.decision.Command;
import dev.waggle.manager.core.state.decision.Outcome;
import dev.waggle.manager.core.state.decision.ProposalLog;
import dev.waggle.manager.core.state.decision.Verdict;
import dev.waggle.model.id.NodeId;
import dev.waggle.model.object.node.NodeDescription;
import dev.waggle.model.object.node.NodeState;
import dev.waggle.protocol.AgentMessage.Heartbeat;
import dev.waggle.protocol.AgentMessage.Hello;
import dev.waggle.protocol.ManagerMessage;
import dev.waggle.protocol.ManagerMessage.SessionStarted;
import dev.waggle.protocol.SessionId;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.BlockingQueue;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.Future;
import java.util.concurrent.LinkedBlockingQueue;
import java.util.concurrent.TimeUnit;
import java.util.function.Consumer;

/** A control loop that leads over a log of one member, which commits at once unless it is held. */
final class LeadingControl implements ProposalLog, ControlLoop.Peers, AutoCloseable {
  static final NodeId M1 = nodeId("m1");
  static final NodeId W1 = nodeId("w1");
  static final NodeId W2 = nodeId("w2");
  private static final long TERM = 1;
  private static final long BUDGET_SECONDS = 30;

  final BlockingQueue<ProbeRequest> probes = new LinkedBlockingQueue<>();
  final BlockingQueue<Runnable> held = new LinkedBlockingQueue<>();
  final CompletableFuture<Void> reachabilityQueried = new CompletableFuture<>();
  private final ControlLoop control =
      new ControlLoop(
          M1,
          this,
          why -> {
            throw new AssertionError(why);
          },
          this);
  private volatile boolean holding;
  private volatile ClusterState state =
      clusterWith(cluster(), node("m1").drained(), node("w1"), node("w2").in(NodeState.UNKNOWN));

  LeadingControl() {
    control.onRestored(state);
    control.onLeading(TERM);
    control.start();
  }

  ClusterState state() {
    return state;
  }

  ControlLoop control() {
    return control;
  }

  /** Proposals from now on wait in {@link #held}. */
  void hold() {
    holding = true;
  }

  @Override
  public void propose(Transaction tx, Consumer<Outcome> whenDone) {
    if (holding) {
      held.add(() -> commit(tx, whenDone));
    } else {
      commit(tx, whenDone);
    }
  }

  private void commit(Transaction tx, Consumer<Outcome> whenDone) {
    Applied applied = StateReducer.apply(state, state.appliedIndex() + 1, TERM, tx);
    state = applied.state();
    control.onApplied(applied);
    whenDone.accept(new Outcome.Committed(state.appliedIndex()));
  }

  @Override
  public Set<NodeId> reachableByRaft() {
    reachabilityQueried.complete(null);
    return Set.of(M1);
  }

  @Override
  public void probe(List<ProbeRequest> requests, Consumer<ProbeResult> result) {
    probes.addAll(requests);
    requests.forEach(
        one -> result.accept(new ProbeResult(one.node(), M1, true, one.sentAtMillis())));
  }

  <R> R run(Command<R> command) {
    return got(control.submit(command, Optional.empty())).orThrow();
  }

  SessionId session(NodeId node) {
    Hello hello =
        new Hello(
            1,
            node,
            "process-1",
            Optional.empty(),
            Optional.of("192.0.2.1:2377"),
            state
                .nodes()
                .get(node)
                .map(known -> known.description())
                .orElse(NodeDescription.EMPTY));
    Verdict<ManagerMessage> opened = got(control.openSession(hello, "192.0.2.1"));
    return ((SessionStarted) opened.orThrow()).sessionId();
  }

  HeartbeatResult heartbeat(NodeId node, SessionId session, NodeId... beside) {
    CompletableFuture<HeartbeatResult> heard = new CompletableFuture<>();
    Heartbeat heartbeat =
        new Heartbeat(1_000_000, Optional.empty(), Optional.empty(), List.of(beside));
    control.heartbeat(node, session, heartbeat, heard::complete);
    return got(heard);
  }

  RecordingStream stream(NodeId node, SessionId session) {
    RecordingStream told = new RecordingStream();
    if (!streams(node, session, told)) {
      throw new AssertionError("no session " + session);
    }
    return told;
  }

  boolean streams(NodeId node, SessionId session, RecordingStream to) {
    CompletableFuture<Boolean> known = new CompletableFuture<>();
    control.stream(node, session, to, known::complete);
    return got(known);
  }

  static <T> T got(Future<T> future) {
    try {
      return future.get(BUDGET_SECONDS, TimeUnit.SECONDS);
    } catch (Exception e) {
      throw new AssertionError(e);
    }
  }

  /** Records the messages sent to an agent. */
  static final class RecordingStream implements AgentDispatch.Stream {
    final CompletableFuture<Void> closed = new CompletableFuture<>();
    private final BlockingQueue<ManagerMessage> messages = new LinkedBlockingQueue<>();
    private volatile boolean full;

    /** Refuses all further messages. */
    void full() {
      full = true;
    }

    @Override
    public boolean offer(ManagerMessage message) {
      return !full && messages.add(message);
    }

    @Override
    public void close() {
      closed.complete(null);
    }

    /** The next message of whatever kind. */
    ManagerMessage next() {
      try {
        ManagerMessage message = messages.poll(BUDGET_SECONDS, TimeUnit.SECONDS);
        if (message == null) {
          throw new AssertionError("nothing was told");
        }
        return message;
      } catch (InterruptedException e) {
        throw new AssertionError(e);
      }
    }

    /** The next message of that kind; others are passed over. */
    <M extends ManagerMessage> M next(Class<M> kind) {
      ManagerMessage message = next();
      while (!kind.isInstance(message)) {
        message = next();
      }
      return kind.cast(message);
    }
  }

  @Override
  public void close() {
    control.close();
  }
}

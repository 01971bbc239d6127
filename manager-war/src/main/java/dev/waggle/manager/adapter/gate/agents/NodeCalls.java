package dev.waggle.manager.adapter.gate.agents;

import dev.waggle.manager.adapter.gate.access.Caller;
import dev.waggle.manager.adapter.gate.access.SharedPool;
import dev.waggle.manager.adapter.gate.handler.ClientConnection;
import dev.waggle.manager.core.agents.logs.Calls;
import dev.waggle.manager.core.deciders.data.NodeDisks;
import dev.waggle.manager.core.state.ClusterState;
import dev.waggle.model.id.Ids;
import dev.waggle.model.id.NodeId;
import dev.waggle.model.object.node.NodeState;
import java.time.Duration;
import java.util.HashMap;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.Executor;
import java.util.function.Supplier;

/**
 * The calls: reverse connections that agents keep open so that this manager can reach them. Holds
 * one idle call per node, and counts the calls in use. Thread-safe.
 */
public final class NodeCalls {
  static final int MAX_PER_NODE = 128;
  private static final Duration REDIAL = Duration.ofSeconds(4);
  private static final Duration DATA_TIMEOUT = Duration.ofSeconds(5);
  private static final Caller THIS_MANAGER = new Caller.Local(0, 0);

  private final Map<NodeId, NodeCall> waiting = new HashMap<>();
  private final Map<NodeId, SharedPool> inUse = new HashMap<>();
  private final Map<NodeId, Long> takenNanos = new HashMap<>();
  private final SharedPool allInUse;
  private final SharedPool readers;
  private volatile Supplier<Optional<ClusterState>> state = Optional::empty;

  /**
   * @param max the limit of concurrent calls, and of clients that read logs
   */
  public NodeCalls(int max) {
    // A session may hold half, because a log view needs a call to each node of its service.
    this.allInUse = new SharedPool(max, Math.max(1, max / 2));
    this.readers = new SharedPool(max);
  }

  public void follow(Supplier<Optional<ClusterState>> known) {
    state = known;
  }

  public NodeDisks disks() {
    return (nodes, query) ->
        new DataRound(loop -> from(loop, THIS_MANAGER), query).ask(nodes, DATA_TIMEOUT);
  }

  /** Returns the cluster state; empty while this node is not a manager. */
  Optional<ClusterState> state() {
    return state.get();
  }

  /** Returns the caller's node id, if the node is a member of the swarm. */
  Optional<NodeId> member(Caller caller) {
    return caller instanceof Caller.Node node && Ids.isWellFormed(node.id())
        ? state().flatMap(now -> now.nodes().get(new NodeId(node.id()))).map(found -> found.id())
        : Optional.empty();
  }

  /** Upgrades an agent's request and keeps its connection, replacing the previous one. */
  void keep(NodeId node, ClientConnection agent) {
    NodeCall call = NodeCall.takeOver(agent);
    NodeCall before;
    synchronized (this) {
      before = waiting.put(node, call);
      takenNanos.remove(node);
    }
    call.whenClosed(() -> forget(node, call));
    if (before != null) {
      before.hangUp();
    }
  }

  private synchronized void forget(NodeId node, NodeCall call) {
    waiting.remove(node, call);
  }

  /** Returns the pool from which each client that reads logs takes a permit. */
  SharedPool readers() {
    return readers;
  }

  /** Returns the calls for one caller. Its listeners run on {@code loop}. */
  Calls from(Executor loop, Caller by) {
    return new Calls() {
      @Override
      public Optional<Calls.Call> call(NodeId node, Calls.Listener listener) {
        return take(node, by)
            .map(
                call -> {
                  call.begin(loop, listener);
                  return call;
                });
      }

      @Override
      public boolean isRedialing(NodeId node) {
        return wasJustTaken(node);
      }

      @Override
      public boolean isFull(NodeId node) {
        return hasNoRoom(node, by);
      }
    };
  }

  boolean isDown(NodeId node) {
    return state()
        .flatMap(now -> now.nodes().get(node))
        .filter(known -> known.status().state() != NodeState.DOWN)
        .isEmpty();
  }

  /** Takes the node's idle connection, which counts as in use until it is closed. */
  synchronized Optional<NodeCall> take(NodeId node, Caller by) {
    NodeCall call = hasNoRoom(node, by) ? null : waiting.remove(node);
    if (call != null) {
      allInUse.enter(by);
      inUse.computeIfAbsent(node, first -> new SharedPool(MAX_PER_NODE)).enter(by);
      takenNanos.put(node, System.nanoTime());
      call.whenClosed(() -> release(node, by));
    }
    return Optional.ofNullable(call);
  }

  private synchronized void release(NodeId node, Caller by) {
    allInUse.leave(by);
    inUse.computeIfPresent(
        node,
        (id, calls) -> {
          calls.leave(by);
          return calls.isEmpty() ? null : calls;
        });
  }

  synchronized boolean wasJustTaken(NodeId node) {
    long now = System.nanoTime();
    takenNanos.values().removeIf(taken -> now - taken > REDIAL.toNanos());
    return takenNanos.containsKey(node) || waiting.containsKey(node);
  }

  synchronized boolean hasNoRoom(NodeId node, Caller by) {
    SharedPool ofNode = inUse.get(node);
    return !allInUse.hasRoom(by) || ofNode != null && !ofNode.hasRoom(by);
  }
}

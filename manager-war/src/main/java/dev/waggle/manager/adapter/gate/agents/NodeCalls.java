package dev.waggle.manager.adapter.gate.agents;

import dev.waggle.manager.adapter.gate.access.Caller;
import dev.waggle.manager.adapter.gate.access.SharedPool;
import dev.waggle.manager.adapter.gate.handler.ClientConnection;
import dev.waggle.manager.core.agents.logs.Calls;
import dev.waggle.manager.core.deciders.data.DataCleaner;
import dev.waggle.manager.core.deciders.data.DataTransport;
import dev.waggle.manager.core.deciders.data.Inventory;
import dev.waggle.manager.core.deciders.data.NodeDisks;
import dev.waggle.manager.core.state.ClusterState;
import dev.waggle.model.id.Ids;
import dev.waggle.model.id.NodeId;
import dev.waggle.model.object.Node;
import dev.waggle.model.object.node.NodeState;
import dev.waggle.protocol.data.DataQuery;
import java.time.Duration;
import java.util.Collection;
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
  private static final Duration RECONNECT_TIME = Duration.ofSeconds(4);
  private static final Duration DATA_TIMEOUT = Duration.ofSeconds(5);
  private static final Duration PATIENT_TIMEOUT = Duration.ofSeconds(35);
  private static final Caller THIS_MANAGER = new Caller.Local(0, 0);

  private final Map<NodeId, NodeCall> idle = new HashMap<>();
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

  public void setStateSource(Supplier<Optional<ClusterState>> it) {
    state = it;
  }

  public NodeDisks disks() {
    return new NodeDisks() {
      @Override
      public Inventory ask(Collection<Node> nodes, DataQuery query) {
        return round(query).collect(nodes, DATA_TIMEOUT);
      }

      @Override
      public Inventory askPatiently(Collection<Node> nodes, DataQuery query) {
        return round(query).collect(nodes, PATIENT_TIMEOUT);
      }
    };
  }

  private DataRound round(DataQuery query) {
    return new DataRound(loop -> forCaller(loop, THIS_MANAGER), query, state());
  }

  public DataTransport transport() {
    return relayed();
  }

  public DataCleaner cleaner() {
    return relayed();
  }

  private RelayedTransport relayed() {
    return new RelayedTransport(
        (node, loop, listener) ->
            takeForBulk(node, THIS_MANAGER)
                .map(call -> {
                  call.begin(loop, listener);
                  return call;
                }),
        Duration.ofSeconds(1));
  }

  /** Returns the cluster state; empty while this node is not a manager. */
  public Optional<ClusterState> state() {
    return state.get();
  }

  /** Returns the caller's node id, if the node is a member of the swarm. */
  Optional<NodeId> memberId(Caller caller) {
    return caller instanceof Caller.Node node && Ids.isWellFormed(node.id())
        ? state().flatMap(now -> now.nodes().get(new NodeId(node.id()))).map(found -> found.id())
        : Optional.empty();
  }

  /** Upgrades an agent's request and keeps its connection, replacing the previous one. */
  void addIdle(NodeId node, ClientConnection agent) {
    NodeCall call = NodeCall.takeOver(agent);
    NodeCall previous;
    synchronized (this) {
      previous = idle.put(node, call);
      takenNanos.remove(node);
    }
    call.whenClosed(() -> forget(node, call));
    if (previous != null) {
      previous.close();
    }
  }

  private synchronized void forget(NodeId node, NodeCall call) {
    idle.remove(node, call);
  }

  /** Returns the pool from which each client that reads logs takes a permit. */
  SharedPool readers() {
    return readers;
  }

  /** Returns the calls for one caller. Its listeners run on {@code loop}. */
  Calls forCaller(Executor loop, Caller caller) {
    return new Calls() {
      @Override
      public Optional<Calls.Call> call(NodeId node, Calls.Listener listener) {
        return take(node, caller)
            .map(call -> {
              call.begin(loop, listener);
              return call;
            });
      }

      @Override
      public boolean isRedialing(NodeId node) {
        return expectsConnection(node);
      }

      @Override
      public boolean isFull(NodeId node) {
        return hasNoRoom(node, caller);
      }
    };
  }

  boolean isDown(NodeId node) {
    return state()
        .flatMap(now -> now.nodes().get(node))
        .filter(it -> it.status().state() != NodeState.DOWN)
        .isEmpty();
  }

  /** Takes the node's idle connection, which counts as in use until it is closed. */
  Optional<NodeCall> take(NodeId node, Caller caller) {
    Optional<NodeCall> call = takeForBulk(node, caller);
    call.ifPresent(NodeCall::shrinkBuffer);
    return call;
  }

  /** Leaves the buffer's size to the kernel: a small one would throttle a distant node. */
  private synchronized Optional<NodeCall> takeForBulk(NodeId node, Caller caller) {
    NodeCall call = hasNoRoom(node, caller) ? null : idle.remove(node);
    if (call != null) {
      allInUse.enter(caller);
      inUse.computeIfAbsent(node, _ -> new SharedPool(MAX_PER_NODE)).enter(caller);
      takenNanos.put(node, System.nanoTime());
      call.whenClosed(() -> release(node, caller));
    }
    return Optional.ofNullable(call);
  }

  private synchronized void release(NodeId node, Caller caller) {
    allInUse.leave(caller);
    inUse.computeIfPresent(
        node,
        (_, calls) -> {
          calls.leave(caller);
          return calls.isEmpty() ? null : calls;
        });
  }

  synchronized boolean expectsConnection(NodeId node) {
    long now = System.nanoTime();
    takenNanos.values().removeIf(taken -> now - taken > RECONNECT_TIME.toNanos());
    return takenNanos.containsKey(node) || idle.containsKey(node);
  }

  synchronized boolean hasNoRoom(NodeId node, Caller caller) {
    SharedPool nodePool = inUse.get(node);
    return !allInUse.hasRoom(caller) || nodePool != null && !nodePool.hasRoom(caller);
  }
}

package dev.waggle.manager.app.backup;

import dev.waggle.dispatch.Followed;
import dev.waggle.dispatch.NodeIdentity;
import dev.waggle.manager.adapter.security.ReloadableTls;
import dev.waggle.manager.adapter.security.RestoreClient;
import dev.waggle.manager.app.manager.CurrentManager;
import dev.waggle.manager.core.slot.NodeStanding;
import dev.waggle.manager.core.state.ClusterState;
import dev.waggle.model.object.Node;
import dev.waggle.model.object.NodeState;
import dev.waggle.node.Threads;
import java.lang.System.Logger;
import java.lang.System.Logger.Level;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.TimeUnit;
import java.util.function.Supplier;
import java.util.stream.Collectors;

/**
 * The calls by which the leader of a restored swarm tells its address to the nodes, which know only
 * the old managers. Nodes that are Down are called, too: they may return at any time.
 */
public final class RestoreCalls implements AutoCloseable {
  private static final Logger LOG = System.getLogger(RestoreCalls.class.getName());
  private static final long AWAITED_SECONDS = 5;
  private static final long DOWN_SECONDS = 30;

  private final CurrentManager current;
  private final Supplier<Optional<NodeIdentity>> self;
  private final Supplier<ReloadableTls> tls;
  private Optional<Thread> round = Optional.empty();
  private volatile long dueNanos = System.nanoTime();

  public RestoreCalls(
      CurrentManager current, Supplier<Optional<NodeIdentity>> self, Supplier<ReloadableTls> tls) {
    this.current = current;
    this.self = self;
    this.tls = tls;
  }

  /** Starts a round of calls if one is due. Does not block. */
  public synchronized void poll() {
    List<Node> absent =
        current
            .known()
            .filter(any -> current.thisNodeLeads())
            .map(RestoreCalls::absent)
            .orElse(List.of());
    Optional<Followed.Call> call =
        self.get().map(node -> new Followed.Call(node.doors().advertise()));
    if (!absent.isEmpty()
        && call.isPresent()
        && System.nanoTime() - dueNanos >= 0
        && round.filter(Thread::isAlive).isEmpty()) {
      round = Optional.of(Threads.daemon("waggle-restore", () -> call(absent, call.get())));
      round.get().start();
    }
  }

  private static List<Node> absent(ClusterState state) {
    if (state.cluster().flatMap(cluster -> cluster.bookkeeping().restoration()).isEmpty()) {
      return List.of();
    }
    return state.nodes().stream()
        .filter(node -> NodeStanding.isAwaited(node) || node.status().state() == NodeState.DOWN)
        .filter(node -> !NodeStanding.hasLeft(state, node.id()))
        .collect(Collectors.toCollection(ArrayList::new));
  }

  private void call(List<Node> absent, Followed.Call call) {
    // A round has a time limit, and the same nodes must not always be the last.
    Collections.shuffle(absent);
    try {
      RestoreClient client = new RestoreClient(tls.get());
      Queries.ofAll(
              absent,
              node ->
                  Queries.ofNode(
                      node,
                      address -> {
                        client.call(node.id(), address, call);
                        return address;
                      }))
          .forEach(
              (node, result) ->
                  result
                      .problem()
                      .ifPresent(
                          why ->
                              LOG.log(Level.DEBUG, "cannot call node {0}: {1}", node.id(), why)));
    } catch (RuntimeException e) {
      LOG.log(Level.DEBUG, "cannot call the absent nodes, retrying", e);
    }
    boolean awaited = absent.stream().anyMatch(NodeStanding::isAwaited);
    dueNanos =
        System.nanoTime() + TimeUnit.SECONDS.toNanos(awaited ? AWAITED_SECONDS : DOWN_SECONDS);
  }

  @Override
  public synchronized void close() {
    round.ifPresent(thread -> Threads.end(Duration.ofSeconds(3), thread));
  }
}

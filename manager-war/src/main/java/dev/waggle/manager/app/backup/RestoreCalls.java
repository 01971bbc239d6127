package dev.waggle.manager.app.backup;

import dev.waggle.manager.adapter.security.ReloadableTls;
import dev.waggle.manager.adapter.security.RestoreClient;
import dev.waggle.manager.app.manager.CurrentManager;
import dev.waggle.manager.core.membership.backup.BackupCommands;
import dev.waggle.manager.core.membership.backup.CallList;
import dev.waggle.manager.core.state.ClusterState;
import dev.waggle.manager.core.state.Restorations;
import dev.waggle.manager.core.state.slot.NodeConditions;
import dev.waggle.model.object.Cluster;
import dev.waggle.model.object.Node;
import dev.waggle.model.spec.Role;
import dev.waggle.protocol.Epoch;
import dev.waggle.protocol.Followed;
import dev.waggle.protocol.ManagerAddress;
import dev.waggle.protocol.NodeIdentity;
import dev.waggle.protocol.NodeIdentity.Stage;
import java.lang.System.Logger;
import java.lang.System.Logger.Level;
import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.OptionalLong;
import java.util.Set;
import java.util.concurrent.TimeUnit;
import java.util.function.Consumer;
import java.util.function.Function;
import java.util.function.Supplier;
import java.util.stream.Stream;

/**
 * Sends the address of a restored swarm's leader to the nodes, which know only the old managers.
 * The calls stop permanently once an old manager reports a leader. A worker's claim of such a
 * leader is verified, or one worker could keep all others from rejoining.
 */
public final class RestoreCalls implements AutoCloseable {
  private static final Logger LOG = System.getLogger(RestoreCalls.class.getName());
  private static final long FAST_RETRY_SECONDS = 5;
  private static final long SLOW_RETRY_SECONDS = 30;

  /** Limits how many of the managers named by refusing nodes are queried. */
  private static final int MAX_MANAGERS = 32;

  private final CurrentManager current;
  private final Supplier<Optional<NodeIdentity>> self;
  private final Supplier<ReloadableTls> tls;
  private final Rounds rounds = new Rounds();
  private final Map<Epoch, CallList> lists = new HashMap<>();
  private volatile long dueNanos = System.nanoTime();

  public RestoreCalls(
      CurrentManager current, Supplier<Optional<NodeIdentity>> self, Supplier<ReloadableTls> tls) {
    this.current = current;
    this.self = self;
    this.tls = tls;
  }

  /** Starts a round of calls if one is due. Does not block. */
  void poll() {
    List<Node> absent = absentNodes();
    Optional<NodeIdentity> node = self.get().filter(one -> one.stage() != Stage.FORCING);
    if (!absent.isEmpty() && node.isPresent() && System.nanoTime() - dueNanos >= 0) {
      rounds.startIfIdle(() -> runRound(node.get(), absent));
    }
  }

  /** For {@code docker info}: why nodes do not rejoin. */
  Optional<String> warning() {
    return current
        .localState()
        .flatMap(CallList::originalSwarmWarning)
        .or(() -> self.get().flatMap(node -> readList(node, list -> list.warning(absentNodes()))));
  }

  private List<Node> absentNodes() {
    Optional<ClusterState> state = current.localState();
    return state.isPresent() && current.thisNodeLeads()
        ? CallList.nodesToCall(state.get(), Instant.now())
        : List.of();
  }

  private synchronized <T> T readList(NodeIdentity node, Function<CallList, T> reader) {
    return reader.apply(list(node));
  }

  private synchronized void updateList(NodeIdentity node, Consumer<CallList> update) {
    update.accept(list(node));
  }

  /** Returns the call list of the current restore (epoch), and drops those of earlier ones. */
  private CallList list(NodeIdentity node) {
    lists.keySet().retainAll(Set.of(node.epoch()));
    return lists.computeIfAbsent(node.epoch(), _ -> new CallList());
  }

  private void runRound(NodeIdentity node, List<Node> absent) {
    try {
      RestoreClient client = new RestoreClient(tls.get());
      // Call the nodes before looking for an old leader, because the original swarm learns of this
      // restore only from workers that refuse the call.
      List<Node> refusing = call(client, node, readList(node, list -> list.order(absent)));
      Stream<String> oldManagers =
          absent.stream()
              .filter(one -> one.role() == Role.MANAGER)
              .flatMap(one -> one.bookkeeping().clusterAddr().stream());
      detectOldLeader(client, node, Stream.concat(oldManagers, managersOf(client, refusing)));
    } finally {
      boolean awaited = absent.stream().anyMatch(NodeConditions::mustRejoin);
      dueNanos =
          System.nanoTime()
              + TimeUnit.SECONDS.toNanos(awaited ? FAST_RETRY_SECONDS : SLOW_RETRY_SECONDS);
    }
  }

  private void detectOldLeader(RestoreClient client, NodeIdentity node, Stream<String> managers) {
    Queries.managers(client, managers).stream()
        .filter(one -> one.status().hasLeader() && !one.status().epoch().equals(node.epoch()))
        .findFirst()
        .map(one -> BackupCommands.recordOriginalRunning(one.manager().addr()))
        .ifPresent(current::submit);
  }

  private static Stream<String> managersOf(RestoreClient client, List<Node> refusing) {
    return Queries.answers(
            refusing, one -> Queries.queryNode(one, addr -> client.queryFollowed(one.id(), addr)))
        .flatMap(reply -> reply.managers().stream().map(ManagerAddress::addr))
        .distinct()
        .limit(MAX_MANAGERS);
  }

  /** Calls the nodes, and returns those that refused. */
  private List<Node> call(RestoreClient client, NodeIdentity node, List<Node> nodes) {
    Instant restoredAt = restoredAt();
    long age = Duration.between(restoredAt, Instant.now()).toSeconds();
    Followed.Call call =
        new Followed.Call(
            node.listeners().advertise(), OptionalLong.of(age), Optional.of(restoredAt));
    List<Node> refusing = new ArrayList<>();
    Queries.queryAll(
            nodes,
            one -> {
              updateList(node, list -> list.onCallStarted(one.id()));
              return Queries.queryNode(one, addr -> client.requestRejoin(one.id(), addr, call));
            })
        .forEach((one, result) -> {
          result
              .answer()
              .ifPresent(reply -> updateList(node, list -> list.onReply(one.id(), reply)));
          if (result
              .answer()
              .filter(reply -> reply.outcome() == CallList.Outcome.REFUSED)
              .isPresent()) {
            refusing.add(one);
          }
          result
              .problem()
              .ifPresent(why -> LOG.log(Level.DEBUG, "cannot call node {0}: {1}", one.id(), why));
        });
    return refusing;
  }

  /** Returns the time of the restore. If a crash left it unrecorded, records the current time. */
  private Instant restoredAt() {
    Optional<Instant> restoredAt =
        Restorations.of(current.stale()).flatMap(Cluster.Restoration::restoredAt);
    if (restoredAt.isEmpty()) {
      current.submit(BackupCommands.recordRestore());
    }
    return restoredAt.orElseGet(Instant::now);
  }

  @Override
  public void close() {
    rounds.close();
  }
}

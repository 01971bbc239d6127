package dev.waggle.manager.app.membership;

import dev.waggle.manager.adapter.node.LockedGreeting;
import dev.waggle.manager.adapter.raft.RaftGroup;
import dev.waggle.manager.app.manager.CurrentManager;
import dev.waggle.manager.core.membership.cluster.NoLeaderAdvice;
import dev.waggle.manager.core.membership.cluster.NoLeaderAdvice.Condition;
import dev.waggle.manager.core.membership.cluster.NoLeaderAdvice.Voter;
import dev.waggle.manager.core.membership.lifecycle.LocalNodeState.Recovering;
import dev.waggle.manager.core.membership.lifecycle.ManagerList;
import dev.waggle.manager.core.raft.RaftStatus;
import dev.waggle.manager.core.state.ClusterState;
import dev.waggle.model.id.NodeId;
import dev.waggle.node.Threads;
import dev.waggle.protocol.Epoch;
import dev.waggle.protocol.EpochStatus;
import dev.waggle.protocol.EpochStatus.LogFault;
import dev.waggle.protocol.EpochStatus.LostEntry;
import dev.waggle.protocol.ManagerAddress;
import dev.waggle.protocol.NodeIdentity;
import java.lang.System.Logger;
import java.lang.System.Logger.Level;
import java.time.Duration;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.TreeMap;
import java.util.concurrent.Callable;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.concurrent.Future;
import java.util.concurrent.TimeUnit;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/**
 * Queries the other managers in parallel over their cluster ports, mainly for their epoch, which
 * counts how often the swarm was recreated.
 */
final class ManagerPoll implements AutoCloseable {

  private static final Logger LOG = System.getLogger(ManagerPoll.class.getName());
  private static final long TIMEOUT_MILLIS = 1_500;

  /** Long, because --force-new-cluster discards the data of a manager that does not answer. */
  private static final long FORCE_TIMEOUT_MILLIS = 8_000;

  private static final Duration LOCKED_READ_TIMEOUT = Duration.ofSeconds(3);

  /** Limits the managers queried by a periodic poll. */
  private static final int MAX_MANAGERS = 16;

  /** Asks a manager which epoch of the swarm it is in; empty if it does not answer in time. */
  interface EpochClient {
    Optional<EpochStatus> query(ManagerAddress manager) throws InterruptedException;
  }

  private interface Query<T> {
    Optional<T> send(ManagerAddress manager) throws InterruptedException;
  }

  private final EpochClient client;
  private final ExecutorService threads =
      Executors.newCachedThreadPool(task -> Threads.daemon("waggle-epochs", task));

  ManagerPoll(EpochClient client) {
    this.client = client;
  }

  /** Returns the epoch status of each manager that answers in time, in the given order. */
  Map<ManagerAddress, EpochStatus> epochStatuses(List<ManagerAddress> managers, boolean beforeForce)
      throws InterruptedException {
    return queryAll(managers, client::query, beforeForce);
  }

  /** Returns the managers that report being locked, with their epochs. Not authenticated. */
  Map<ManagerAddress, Optional<Epoch>> findLocked(
      List<ManagerAddress> managers, boolean beforeForce) throws InterruptedException {
    Query<LockedGreeting> readGreeting =
        beforeForce
            ? manager -> LockedGreeting.read(manager.nodeId(), manager.addr(), LOCKED_READ_TIMEOUT)
            : manager -> LockedGreeting.read(manager.nodeId(), manager.addr());
    return queryAll(
        managers, manager -> readGreeting.send(manager).map(LockedGreeting::epoch), beforeForce);
  }

  /** Returns the condition of all known managers, this one included. Blocks for up to 3 s. */
  List<Voter> pollAll(NodeIdentity self, NodeRuntime runtime) throws InterruptedException {
    Optional<ClusterState> state = runtime.current().localState();
    // Prefer the state, because the identity file lags behind it.
    List<ManagerAddress> others =
        Stream.concat(
                state.stream().flatMap(snapshot -> ManagerList.of(snapshot).managers().stream()),
                self.managers().stream())
            .filter(manager -> !manager.nodeId().equals(self.nodeId()))
            .collect(
                Collectors.toMap(
                    ManagerAddress::nodeId, manager -> manager, (first, _) -> first, TreeMap::new))
            .values()
            .stream()
            .toList();
    Map<ManagerAddress, EpochStatus> epochStatuses = epochStatuses(others, false);
    Map<ManagerAddress, Optional<Epoch>> locked =
        findLocked(
            others.stream().filter(other -> !epochStatuses.containsKey(other)).toList(), false);
    ManagerAddress own = new ManagerAddress(self.nodeId(), self.listeners().advertise());
    epochStatuses.put(own, epochStatus(runtime, self, Optional.empty()));
    List<Voter> voters = new ArrayList<>();
    for (ManagerAddress one : Stream.concat(Stream.of(own), others.stream()).toList()) {
      String name = NoLeaderAdvice.name(state, one.nodeId(), Optional.of(one.addr()));
      EpochStatus epochStatus = epochStatuses.get(one);
      voters.add(
          epochStatus != null
              ? Voter.of(one.nodeId(), name, epochStatus, self.epoch(), self.foreignEpochs())
              : Voter.of(
                  one.nodeId(), name, locked.containsKey(one) ? Condition.LOCKED : Condition.OFF));
    }
    return voters;
  }

  /** Builds this manager's answer to a query for its epoch. */
  static EpochStatus epochStatus(NodeRuntime runtime, NodeIdentity self, Optional<NodeId> caller) {
    CurrentManager current = runtime.current();
    Optional<RaftStatus> log = current.group().map(RaftGroup::status);
    Optional<LostEntry> lost =
        current
            .group()
            .flatMap(RaftGroup::lostRecord)
            .map(entry -> new LostEntry(entry.name(), entry.term(), entry.index()));
    boolean stopped = log.flatMap(RaftStatus::failure).isPresent();
    boolean setAside = runtime.status().state() instanceof Recovering;
    return new EpochStatus(
        self.epoch().count(),
        self.epoch().nonce(),
        Optional.of(current.leaderNode().isPresent()),
        log.map(RaftStatus::lastTerm).orElse(0L),
        log.map(RaftStatus::lastIndex).orElse(0L),
        self.foreignEpochs(),
        caller
            .filter(node -> current.localState().filter(s -> s.wasRemoved(node)).isPresent())
            .isPresent(),
        stopped || setAside || lost.isPresent()
            ? Optional.of(new LogFault(setAside, stopped ? Optional.empty() : lost))
            : Optional.empty());
  }

  private <T> Map<ManagerAddress, T> queryAll(
      List<ManagerAddress> managers, Query<T> query, boolean beforeForce)
      throws InterruptedException {
    long millis = beforeForce ? FORCE_TIMEOUT_MILLIS : TIMEOUT_MILLIS;
    List<Callable<Optional<T>>> queries = new ArrayList<>();
    managers.stream()
        .limit(beforeForce ? managers.size() : MAX_MANAGERS)
        .forEach(one -> queries.add(() -> query.send(one)));
    List<Future<Optional<T>>> futures = threads.invokeAll(queries, millis, TimeUnit.MILLISECONDS);
    Map<ManagerAddress, T> answers = new LinkedHashMap<>();
    for (int i = 0; i < futures.size(); i++) {
      ManagerAddress manager = managers.get(i);
      answer(futures.get(i)).ifPresent(answer -> answers.put(manager, answer));
    }
    return answers;
  }

  private static <T> Optional<T> answer(Future<Optional<T>> query) throws InterruptedException {
    try {
      return query.isCancelled() ? Optional.empty() : query.get();
    } catch (ExecutionException e) {
      LOG.log(Level.DEBUG, "cannot query a manager", e);
      return Optional.empty();
    }
  }

  @Override
  public void close() {
    threads.shutdownNow();
  }
}

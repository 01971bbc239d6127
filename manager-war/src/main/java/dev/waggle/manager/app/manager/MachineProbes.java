package dev.waggle.manager.app.manager;

import dev.waggle.json.EngineJson;
import dev.waggle.manager.adapter.agentlink.Prober;
import dev.waggle.manager.adapter.node.Greetings;
import dev.waggle.manager.adapter.node.LockedGreeting;
import dev.waggle.manager.core.agents.dispatch.ProbeRequest;
import dev.waggle.manager.core.agents.dispatch.ProbeResult;
import dev.waggle.model.id.NodeId;
import dev.waggle.node.CallCounts;
import dev.waggle.node.Threads;
import dev.waggle.protocol.ManagerAddress;
import dev.waggle.protocol.NodeIdentity;
import dev.waggle.protocol.Paths;
import dev.waggle.protocol.ProbeAnswer;
import java.net.URLEncoder;
import java.nio.charset.StandardCharsets;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.ArrayBlockingQueue;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.Semaphore;
import java.util.concurrent.ThreadPoolExecutor;
import java.util.concurrent.TimeUnit;
import java.util.function.Consumer;
import java.util.stream.Collectors;
import java.util.stream.Gatherers;
import java.util.stream.IntStream;
import java.util.stream.Stream;

/**
 * Checks by TCP connect, from every manager, whether the machines of silent nodes are up. Probes do
 * not block, so dead machines do not delay other results. The queues are bounded: an excess probe
 * is dropped, and the leader requests it again.
 */
public final class MachineProbes implements AutoCloseable {
  private static final int THREADS = 8;
  private static final int MAX_WAITING = 4_096;
  private static final int MAX_CONNECTS = 2_048;

  /** Concurrent requests per manager. Each may hold one of its 64 threads for a second. */
  private static final int MAX_PER_MANAGER = 24;

  /** A quarter of the limit, because a large swarm's leader checks four times a second. */
  private static final int BATCHES_PER_CHECK = MAX_PER_MANAGER / 4;

  private static final Duration TIMEOUT = Duration.ofSeconds(2);

  private final PeerHttp peers;
  private final Semaphore connects = new Semaphore(MAX_CONNECTS);
  private final CallCounts requests = new CallCounts();

  /** For blocking work: DNS lookups, and reading the status line that a node's port sends. */
  private final ThreadPoolExecutor threads;

  public MachineProbes(PeerHttp peers) {
    this.peers = peers;
    this.threads =
        new ThreadPoolExecutor(
            THREADS,
            THREADS,
            30,
            TimeUnit.SECONDS,
            new ArrayBlockingQueue<>(MAX_WAITING),
            task -> Threads.daemon("waggle-probe", task),
            new ThreadPoolExecutor.DiscardPolicy());
    threads.allowCoreThreadTimeOut(true);
  }

  public void probe(NodeIdentity self, List<ProbeRequest> due, Consumer<ProbeResult> result) {
    due.forEach(request -> threads.execute(() -> probeLocally(self.nodeId(), request, result)));
    for (ManagerAddress manager : self.otherManagers()) {
      List<ProbeRequest> delegated =
          due.stream()
              .filter(request -> !request.leaderOnly() && !manager.nodeId().equals(request.node()))
              .toList();
      batches(delegated).forEach(batch -> threads.execute(() -> probeVia(manager, batch, result)));
    }
  }

  /** Keeps batches as small as possible, since a dead machine delays its batch by a second. */
  private static List<List<ProbeRequest>> batches(List<ProbeRequest> all) {
    int size = Math.clamp(Math.ceilDiv(all.size(), BATCHES_PER_CHECK), 1, ProbeAnswer.MAX_MACHINES);
    return all.stream().gather(Gatherers.windowFixed(size)).toList();
  }

  @SuppressWarnings("FutureReturnValueIgnored") // a probe that was not sent gives no result
  private void probeLocally(NodeId self, ProbeRequest request, Consumer<ProbeResult> result) {
    if (connects.tryAcquire()) {
      Prober.probe(request.address())
          .whenComplete((_, _) -> connects.release())
          .thenApply(
              answered -> new ProbeResult(request.node(), self, answered, request.sentAtMillis()))
          .thenAccept(outcome -> report(outcome, request, result));
    }
  }

  private void report(ProbeResult outcome, ProbeRequest request, Consumer<ProbeResult> result) {
    result.accept(outcome);
    if (outcome.answered() && !request.leaderOnly()) {
      threads.execute(() ->
          Greetings.bootIdIfStarting(outcome.node(), request.address())
              .map(outcome::withStarting)
              .ifPresent(result));
    }
  }

  /** Reports a result only if the manager's port announces that autolock keeps it locked. */
  public void checkLocked(
      NodeIdentity self,
      ManagerAddress manager,
      ProbeRequest request,
      Consumer<ProbeResult> result) {
    threads.execute(() -> probeLocked(self, manager, request).ifPresent(result));
  }

  private static Optional<ProbeResult> probeLocked(
      NodeIdentity self, ManagerAddress manager, ProbeRequest request) {
    return LockedGreeting.read(manager.nodeId(), manager.addr())
        .map(LockedGreeting::bootId)
        .map(
            new ProbeResult(request.node(), self.nodeId(), true, request.sentAtMillis())
                ::withLocked);
  }

  /** Asks another manager to probe. If that manager is unreachable, there is no result. */
  @SuppressWarnings("FutureReturnValueIgnored")
  private void probeVia(
      ManagerAddress manager, List<ProbeRequest> batch, Consumer<ProbeResult> result) {
    String path =
        batch.stream()
            .map(request -> URLEncoder.encode(request.address(), StandardCharsets.UTF_8))
            .collect(Collectors.joining("&also=", Paths.PROBE + "?address=", ""));
    Map<Object, Integer> limit = Map.of(manager.nodeId(), MAX_PER_MANAGER);
    if (requests.enter(limit, Duration.ZERO)) {
      CompletableFuture.completedFuture(manager.addr())
          .thenCompose(address -> peers.get(address, path, TIMEOUT))
          .whenComplete((_, _) -> requests.leave(limit))
          .thenAccept(answer -> {
            if (answer.status() == 200) {
              ProbeAnswer reply = EngineJson.api().fromJson(answer.body(), ProbeAnswer.class);
              results(manager.nodeId(), batch, reply).forEach(result);
            }
          });
    }
  }

  private static Stream<ProbeResult> results(
      NodeId prober, List<ProbeRequest> batch, ProbeAnswer reply) {
    List<Boolean> answers =
        Stream.concat(Stream.of(reply.answered()), reply.also().stream()).toList();
    return IntStream.range(0, Math.min(batch.size(), answers.size()))
        .mapToObj(i ->
            new ProbeResult(
                batch.get(i).node(), prober, answers.get(i), batch.get(i).sentAtMillis()));
  }

  @Override
  public void close() {
    threads.shutdownNow();
  }
}

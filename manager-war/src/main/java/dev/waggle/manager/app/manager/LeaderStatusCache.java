package dev.waggle.manager.app.manager;

import dev.waggle.json.EngineJson;
import dev.waggle.json.MalformedJsonException;
import dev.waggle.manager.core.agents.dispatch.LiveStatus;
import dev.waggle.manager.core.agents.dispatch.LiveStatusAnswer;
import dev.waggle.model.id.NodeId;
import dev.waggle.node.Threads;
import dev.waggle.protocol.ManagerAddress;
import dev.waggle.protocol.Paths;
import java.io.IOException;
import java.net.http.HttpRequest;
import java.time.Duration;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.Executor;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.TimeoutException;
import java.util.function.LongSupplier;

/**
 * Caches on a follower the node statuses that only the leader knows, such as an unresponsive
 * engine. Polls the leader once a second while console views are being read.
 */
final class LeaderStatusCache {
  private static final Duration PERIOD = Duration.ofSeconds(1);
  private static final Duration MAX_AGE = Duration.ofSeconds(10);
  private static final Duration TIMEOUT = Duration.ofSeconds(2);

  /** Short, because operators need the console most when the leader hangs. */
  private static final Duration FIRST_WAIT = Duration.ofMillis(300);

  /** Queries a leader, and blocks. The result is empty if the query fails. */
  interface Fetcher {
    Optional<Map<NodeId, LiveStatus>> fetch(ManagerAddress leader);
  }

  private record Cached(ManagerAddress leader, long atNanos, Map<NodeId, LiveStatus> nodes) {}

  private final Fetcher fetcher;
  private final LongSupplier nanos;

  /** The thread exits when idle. */
  private final Executor thread = Threads.pool("waggle-remarks", 1);

  private volatile Optional<Cached> cached = Optional.empty();
  private CompletableFuture<?> lastFetch = CompletableFuture.completedFuture(null);
  private long fetchedNanos;

  LeaderStatusCache(Fetcher fetcher, LongSupplier nanos) {
    this.fetcher = fetcher;
    this.nanos = nanos;
    this.fetchedNanos = nanos.getAsLong() - PERIOD.toNanos();
  }

  static Fetcher httpFetcher(PeerHttp peers) {
    return leader -> {
      try {
        return peers
            .send(leader.addr(), Paths.LIVE_STATUS, TIMEOUT, HttpRequest.newBuilder())
            .filter(answer -> answer.status() == 200)
            .map(
                answer -> EngineJson.api().fromJson(answer.body(), LiveStatusAnswer.class).nodes());
      } catch (IOException | MalformedJsonException _) {
        return Optional.empty();
      } catch (InterruptedException _) {
        Thread.currentThread().interrupt();
        return Optional.empty();
      }
    };
  }

  /** Returns the leader's last answer; empty if it has expired or the leader's version is old. */
  Map<NodeId, LiveStatus> of(ManagerAddress leader) {
    Optional<CompletableFuture<?>> started = fetchIfDue(leader);
    if (started.isPresent() && freshEntry(leader).isEmpty()) {
      try {
        started.get().get(FIRST_WAIT.toMillis(), TimeUnit.MILLISECONDS);
      } catch (ExecutionException | TimeoutException _) {
        // Show the stored statuses until the leader answers.
      } catch (InterruptedException _) {
        Thread.currentThread().interrupt();
      }
    }
    return freshEntry(leader).map(Cached::nodes).orElse(Map.of());
  }

  private Optional<Cached> freshEntry(ManagerAddress leader) {
    return cached.filter(last ->
        last.leader().equals(leader) && nanos.getAsLong() - last.atNanos() < MAX_AGE.toNanos());
  }

  private synchronized Optional<CompletableFuture<?>> fetchIfDue(ManagerAddress leader) {
    long now = nanos.getAsLong();
    if (!lastFetch.isDone() || now - fetchedNanos < PERIOD.toNanos()) {
      return Optional.empty();
    }
    fetchedNanos = now;
    lastFetch =
        CompletableFuture.runAsync(
            () ->
                fetcher
                    .fetch(leader)
                    .ifPresent(nodes -> cached = Optional.of(new Cached(leader, now, nodes))),
            thread);
    return Optional.of(lastFetch);
  }
}

package dev.waggle.manager.app.backup;

import dev.waggle.manager.adapter.node.Addressing;
import dev.waggle.manager.adapter.security.RestoreClient;
import dev.waggle.model.object.Node;
import dev.waggle.node.Threads;
import java.io.IOException;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.concurrent.Callable;
import java.util.concurrent.CancellationException;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.concurrent.Future;
import java.util.concurrent.TimeUnit;
import java.util.stream.Stream;

/** Queries many machines in parallel. The threads end when the call returns. */
final class Queries {
  private static final int THREADS = 64;

  /** Machines that are off must not delay a restore without end. */
  private static final long TIMEOUT_SECONDS = 30;

  private Queries() {}

  interface Query<K, V> {
    V send(K to) throws IOException, InterruptedException;
  }

  /** The answer, or else why there is none. */
  record Result<V>(Optional<V> answer, Optional<String> problem) {}

  /** The results in the order of the machines. */
  static <K, V> Map<K, Result<V>> queryAll(List<K> machines, Query<K, V> query) {
    ExecutorService threads =
        Executors.newFixedThreadPool(THREADS, task -> Threads.daemon("waggle-restore", task));
    try {
      List<Callable<V>> queries =
          machines.stream().<Callable<V>>map(one -> () -> query.send(one)).toList();
      List<Future<V>> futures = threads.invokeAll(queries, TIMEOUT_SECONDS, TimeUnit.SECONDS);
      Map<K, Result<V>> results = new LinkedHashMap<>();
      for (int i = 0; i < futures.size(); i++) {
        results.put(machines.get(i), result(futures.get(i)));
      }
      return results;
    } catch (InterruptedException e) {
      Thread.currentThread().interrupt();
      throw new IllegalStateException("interrupted while querying other nodes", e);
    } finally {
      threads.shutdownNow();
    }
  }

  /** Queries all machines, and skips those that do not answer. */
  static <K, V> Stream<V> answers(List<K> machines, Query<K, V> query) {
    return queryAll(machines, query).values().stream().flatMap(result -> result.answer().stream());
  }

  private static <V> Result<V> result(Future<V> query) throws InterruptedException {
    try {
      return new Result<>(Optional.of(query.get()), Optional.empty());
    } catch (CancellationException _) {
      return new Result<>(Optional.empty(), Optional.of("no answer in time"));
    } catch (ExecutionException e) {
      Throwable cause = Objects.requireNonNullElse(e.getCause(), e);
      return new Result<>(Optional.empty(), Optional.of(String.valueOf(cause.getMessage())));
    }
  }

  /** The managers that answer at these addresses. */
  static List<RestoreClient.ManagerEpoch> managers(RestoreClient client, Stream<String> addresses) {
    return answers(addresses.distinct().toList(), client::manager).toList();
  }

  /** Tries the node's advertised address, then the address of its last session. */
  static <V> V queryNode(Node node, Query<String, V> query)
      throws IOException, InterruptedException {
    Optional<String> advertised = node.bookkeeping().clusterAddr().filter(addr -> !addr.isEmpty());
    Optional<String> lastSession =
        advertised.flatMap(
            addr -> node.status().addr().map(host -> Addressing.withHost(addr, host)));
    Optional<IOException> firstError = Optional.empty();
    for (String address :
        Stream.of(advertised, lastSession).flatMap(Optional::stream).distinct().toList()) {
      try {
        return query.send(address);
      } catch (IOException e) {
        firstError =
            firstError.or(() -> Optional.of(new IOException(address + ": " + e.getMessage(), e)));
      }
    }
    throw firstError.orElseGet(() -> new IOException("its address is not known"));
  }
}

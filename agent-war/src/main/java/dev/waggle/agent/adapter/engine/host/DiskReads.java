package dev.waggle.agent.adapter.engine.host;

import dev.waggle.agent.adapter.engine.EngineFailure;
import dev.waggle.node.Threads;
import dev.waggle.protocol.data.DataReport.HostPath;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.concurrent.Callable;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Future;
import java.util.concurrent.RejectedExecutionException;
import java.util.concurrent.SynchronousQueue;
import java.util.concurrent.ThreadPoolExecutor;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.TimeoutException;
import java.util.function.Function;
import java.util.function.Supplier;

/**
 * Reads paths with a timeout. Nothing interrupts a stat on a lost NFS server, so a path that hangs
 * keeps one thread, and later reads of it fail at once. Thread-safe.
 */
public final class DiskReads {
  static final int MAX_THREADS = 64;

  private record Read(Future<?> result, long endNanos) {}

  private final Map<Object, Read> inFlight = new ConcurrentHashMap<>();
  private final ExecutorService threads =
      new ThreadPoolExecutor(
          0,
          MAX_THREADS,
          200,
          TimeUnit.MILLISECONDS,
          new SynchronousQueue<>(),
          work -> Threads.daemon("waggle-agent-disk", work));
  private final Duration timeout;

  public DiskReads() {
    this(Duration.ofSeconds(3));
  }

  DiskReads(Duration timeout) {
    this.timeout = timeout;
  }

  public static boolean isHung(EngineFailure failure) {
    return failure.getCause() instanceof TimeoutException
        || failure.getCause() instanceof RejectedExecutionException;
  }

  /** Runs the reader, or joins a running read of the path. A timeout is a retryable failure. */
  public HostPath read(String path, Function<String, HostPath> reader) {
    return run(path, path, () -> reader.apply(path));
  }

  /** Digests files by their directories. Stops before the timeout, to return what it has. */
  public Map<String, Map<String, String>> digests(HostPaths host, Map<String, List<String>> files) {
    long end = System.nanoTime() + timeout.toNanos() * 3 / 4;
    return files.isEmpty()
        ? Map.of()
        : run(files, String.join(" or ", files.keySet()), () -> host.digests(files, end));
  }

  @SuppressWarnings("unchecked") // reads with equal keys have the same type
  private <T> T run(Object key, String path, Supplier<T> reader) {
    Callable<T> work =
        () -> {
          try {
            return reader.get();
          } finally {
            inFlight.remove(key);
          }
        };
    try {
      Read read =
          inFlight.computeIfAbsent(
              key, _ -> new Read(threads.submit(work), System.nanoTime() + timeout.toNanos()));
      return (T) read.result().get(read.endNanos() - System.nanoTime(), TimeUnit.NANOSECONDS);
    } catch (TimeoutException | RejectedExecutionException e) {
      throw EngineFailure.unclear("the file system of " + path + " does not answer", e);
    } catch (ExecutionException e) {
      throw e.getCause() instanceof EngineFailure failure
          ? failure
          : EngineFailure.unclear("cannot read " + path + ": " + e.getCause(), e);
    } catch (InterruptedException e) {
      throw EngineFailure.interrupted(e);
    }
  }
}

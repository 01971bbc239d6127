package dev.waggle.agent.adapter.engine.host;

import dev.waggle.agent.os.Programs;
import dev.waggle.model.api.DataSize;
import dev.waggle.node.DiskSpace;
import dev.waggle.node.Threads;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Path;
import java.time.Duration;
import java.time.Instant;
import java.util.Comparator;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.Executor;
import java.util.concurrent.TimeUnit;
import java.util.function.Function;
import java.util.function.LongSupplier;

/**
 * Measures directories in the background, one at a time, and only while somebody asks. A caller
 * gets the last results at once. Thread-safe.
 */
public final class DataSizes {
  private static final Duration LIMIT = Duration.ofMinutes(1);
  private static final long MINUTE_NANOS = TimeUnit.MINUTES.toNanos(1);

  /** A result lasts a minute, and this many times as long as it took. */
  private static final int REST = 20;

  private record Result(DataSize size, long expiresNanos) {}

  private final Function<String, DataSize> measure;
  private final Executor background;
  private final LongSupplier nanoTime;
  private final Map<String, Result> results = new HashMap<>();
  private List<String> wanted = List.of();
  private long askedNanos;
  private boolean isWorking;

  public DataSizes() {
    this(path -> measure(path, LIMIT), Threads.perTask("waggle-agent-sizes"), System::nanoTime);
  }

  DataSizes(Function<String, DataSize> measure, Executor background, LongSupplier nanoTime) {
    this.measure = measure;
    this.background = background;
    this.nanoTime = nanoTime;
  }

  /** Returns the size for each name, and forgets all other paths. */
  public synchronized Map<String, DataSize> of(Map<String, String> pathsByName) {
    wanted = List.copyOf(pathsByName.values());
    askedNanos = nanoTime.getAsLong();
    results.keySet().retainAll(Set.copyOf(wanted));
    Map<String, DataSize> sizes = new HashMap<>();
    pathsByName.forEach((name, path) -> {
      DataSize last = results.getOrDefault(path, new Result(DataSize.UNKNOWN, 0)).size();
      sizes.put(name, isDue(path) ? last.whileMeasuring() : last);
    });
    if (!isWorking && wanted.stream().anyMatch(this::isDue)) {
      background.execute(this::work);
      isWorking = true;
    }
    return sizes;
  }

  private boolean isDue(String path) {
    Result last = results.get(path);
    return last == null || askedNanos - last.expiresNanos() >= 0;
  }

  private void work() {
    for (Optional<String> path = next(); path.isPresent(); path = next()) {
      long start = nanoTime.getAsLong();
      DataSize size = measure.apply(path.get());
      long end = nanoTime.getAsLong();
      synchronized (this) {
        results.put(path.get(), new Result(size, end + MINUTE_NANOS + REST * (end - start)));
      }
    }
  }

  /** Paths without a result come first, so that the others cannot starve them. */
  private synchronized Optional<String> next() {
    Optional<String> next =
        nanoTime.getAsLong() - askedNanos > MINUTE_NANOS
            ? Optional.empty()
            : wanted.stream().filter(this::isDue).min(Comparator.comparing(results::containsKey));
    isWorking = next.isPresent();
    return next;
  }

  /** Counts as a move does. It ignores du's status, because tasks delete files meanwhile. */
  static DataSize measure(String path, Duration limit) {
    Process du = null;
    try {
      if (HostPaths.ofThisProcess().inspect(path).network()) {
        return DataSize.UNKNOWN; // each node would read the whole file server
      }
      du =
          Programs.builder(List.of("nice", "du", "-sxkH", path))
              .redirectError(ProcessBuilder.Redirect.DISCARD)
              .start();
      boolean ended = du.waitFor(limit);
      String out =
          ended ? new String(du.getInputStream().readAllBytes(), StandardCharsets.UTF_8) : "";
      return new DataSize(
          Optional.of(out.split("\\s", 2)[0])
              .filter(kb -> kb.matches("\\d{1,15}"))
              .map(kb -> Long.parseLong(kb) << 10),
          DiskSpace.free(Path.of(path)).stream().boxed().findAny(),
          Optional.of(Instant.now()),
          !ended,
          false);
    } catch (IOException | InterruptedException | RuntimeException _) {
      return DataSize.UNKNOWN;
    } finally {
      if (du != null) {
        du.destroyForcibly();
      }
    }
  }
}

package dev.waggle.agent.app;

import dev.waggle.agent.adapter.engine.host.HostGauges;
import dev.waggle.agent.core.task.LocalTask;
import dev.waggle.agent.core.usage.Counters;
import dev.waggle.agent.core.usage.Gauges;
import dev.waggle.agent.core.usage.UsageRates;
import dev.waggle.model.id.TaskId;
import dev.waggle.model.task.ContainerStatus;
import dev.waggle.model.usage.DiskUse;
import dev.waggle.model.usage.UsageReport;
import dev.waggle.node.Threads;
import java.lang.System.Logger;
import java.lang.System.Logger.Level;
import java.nio.file.Path;
import java.time.Duration;
import java.util.Collection;
import java.util.Comparator;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.TreeMap;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.Future;
import java.util.concurrent.ThreadPoolExecutor;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.TimeoutException;
import java.util.concurrent.atomic.AtomicLong;
import java.util.function.Consumer;

/**
 * Samples CPU, memory and disk usage periodically, on its own threads. A hung call loses only its
 * own figures and blocks one pool thread. It does not count towards the {@link Breaker}.
 */
final class UsageMeter implements AutoCloseable {
  /** Engine 20.10 takes a second per stats request, however many run in parallel. */
  static final int MAX_ENGINE_CALLS = 64;

  /** The backoff for an unresponsive container ends at one request in 32 samples. */
  private static final int MAX_DOUBLINGS = 5;

  private static final Logger LOG = System.getLogger(UsageMeter.class.getName());

  private final Gauges gauges;
  private final long periodNanos;
  private final UsageRates rates = new UsageRates();
  private final Thread thread = Threads.daemon("waggle-usage", this::run);
  private final ThreadPoolExecutor kernel = Threads.pool("waggle-usage-kernel", 1);
  private final ThreadPoolExecutor disk = Threads.pool("waggle-usage-disk", 1);
  private final ThreadPoolExecutor engine = Threads.pool("waggle-usage-engine", MAX_ENGINE_CALLS);

  /** When each task's stats were last requested. The oldest go first, in case time runs out. */
  private final Map<TaskId, Long> queriedAt = new ConcurrentHashMap<>();

  /** Backoff for unanswered requests, which may keep running inside the engine. */
  private final Map<TaskId, Backoff> unanswered = new ConcurrentHashMap<>();

  private final AtomicLong samples = new AtomicLong();

  private volatile Optional<SampleRequest> order = Optional.empty();

  private record Backoff(long askedInSample, int doublings) {}

  private record SampleRequest(Collection<LocalTask> tasks, Consumer<UsageReport> sink) {}

  UsageMeter(Gauges gauges, Duration period) {
    this.gauges = gauges;
    this.periodNanos = period.toNanos();
  }

  void start() {
    thread.start();
  }

  /**
   * Sets the tasks to measure from now on.
   *
   * @param tasks a copy that does not change
   * @param sink called on the meter's thread
   */
  void measure(Collection<LocalTask> tasks, Consumer<UsageReport> sink) {
    order = Optional.of(new SampleRequest(tasks, sink));
  }

  @Override
  public void close() {
    Threads.end(Duration.ofSeconds(1), thread);
    List.of(kernel, disk, engine).forEach(ThreadPoolExecutor::shutdownNow);
  }

  private void run() {
    try {
      long due = System.nanoTime() + periodNanos / 5;
      while (true) {
        TimeUnit.NANOSECONDS.sleep(Math.max(1, due - System.nanoTime()));
        due = System.nanoTime() + periodNanos;
        Optional<SampleRequest> current = order;
        try {
          if (current.isPresent()) {
            current.get().sink().accept(sample(UsageRates.running(current.get().tasks())));
          }
        } catch (RuntimeException | Error e) {
          LOG.log(Level.WARNING, "cannot measure usage; trying again: {0}", e.toString());
        }
      }
    } catch (InterruptedException _) {
      LOG.log(Level.DEBUG, "the agent stops measuring");
    }
  }

  /** Returns within the period, with the figures that have come by then. */
  UsageReport sample(Map<TaskId, ContainerStatus> running) throws InterruptedException {
    long halfTime = System.nanoTime() + periodNanos / 2;
    long end = halfTime + periodNanos * 3 / 10;
    Future<Optional<DiskUse>> space = disk.submit(gauges::disk);
    Optional<Counters> machine = gauges.machine();
    Map<TaskId, Counters> readings = new HashMap<>();
    awaitResult(kernel.submit(() -> Optional.of(gauges.read(running))), halfTime)
        .ifPresent(readings::putAll);
    for (var queries : queryEngine(running, readings.keySet()).entrySet()) {
      awaitResult(queries.getValue(), end)
          .ifPresent(counters -> readings.put(queries.getKey(), counters));
    }
    UsageReport report =
        rates.next(machine, awaitResult(space, halfTime), running.keySet(), readings);
    List.of(kernel, disk, engine).forEach(ThreadPoolExecutor::purge);
    return machine.isPresent() ? report.withSize(new HostGauges(Path.of("/")).capacity()) : report;
  }

  /** Queries the unread tasks. Returns the last call first, so cancelling starts no queued one. */
  private Map<TaskId, Future<Optional<Counters>>> queryEngine(
      Map<TaskId, ContainerStatus> running, Set<TaskId> readings) {
    samples.incrementAndGet();
    unanswered.keySet().retainAll(running.keySet());
    queriedAt.keySet().retainAll(running.keySet());
    Map<TaskId, Long> before = Map.copyOf(queriedAt);
    Comparator<TaskId> oldestFirst =
        Comparator.comparing((TaskId task) -> before.getOrDefault(task, Long.MIN_VALUE))
            .thenComparing(Comparator.naturalOrder());
    Map<TaskId, Future<Optional<Counters>>> queries = new TreeMap<>(oldestFirst.reversed());
    running.entrySet().stream()
        .filter(task -> !readings.contains(task.getKey()))
        .sorted(Map.Entry.comparingByKey(oldestFirst))
        .forEachOrdered(task ->
            queries.put(
                task.getKey(), engine.submit(() -> queryStats(task.getKey(), task.getValue()))));
    return queries;
  }

  private Optional<Counters> queryStats(TaskId task, ContainerStatus container) {
    Backoff last = unanswered.get(task);
    if (last != null && samples.get() - last.askedInSample() < (1L << last.doublings())) {
      return Optional.empty();
    }
    queriedAt.put(task, System.nanoTime());
    int doublings = last == null ? 0 : Math.min(last.doublings() + 1, MAX_DOUBLINGS);
    // Noted first, because the call may never return.
    unanswered.put(task, new Backoff(samples.get(), doublings));
    Optional<Counters> answer = gauges.queryEngine(container);
    answer.ifPresent(_ -> unanswered.remove(task));
    return answer;
  }

  private static <T> Optional<T> awaitResult(Future<Optional<T>> call, long untilNanos)
      throws InterruptedException {
    try {
      return call.get(untilNanos - System.nanoTime(), TimeUnit.NANOSECONDS);
    } catch (ExecutionException | TimeoutException e) {
      call.cancel(true); // the interrupt closes a connection to the engine
      LOG.log(Level.DEBUG, "a figure of usage is missing: {0}", e.toString());
      return Optional.empty();
    }
  }
}

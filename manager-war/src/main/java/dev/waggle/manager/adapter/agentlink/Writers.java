package dev.waggle.manager.adapter.agentlink;

import dev.waggle.node.Threads;
import java.lang.System.Logger;
import java.lang.System.Logger.Level;
import java.util.Arrays;
import java.util.Set;
import java.util.concurrent.BlockingQueue;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.Executor;
import java.util.concurrent.LinkedBlockingQueue;
import java.util.concurrent.RejectedExecutionException;
import java.util.concurrent.ThreadPoolExecutor;
import java.util.concurrent.TimeUnit;
import java.util.function.LongSupplier;
import java.util.stream.Collectors;

/**
 * The thread pool that writes responses to agents. It is small, because no write waits for an
 * agent. If its threads get stuck anyway, the pool logs their stack traces and doubles its size, so
 * that agents still get responses.
 */
final class Writers implements Executor {
  static final int MIN_THREADS = 4;
  static final int MAX_THREADS = 32;
  static final long STUCK_NANOS = TimeUnit.SECONDS.toNanos(10);
  private static final Logger LOG = System.getLogger(Writers.class.getName());

  private final LongSupplier nanoTime;
  private final Set<Thread> threads = ConcurrentHashMap.newKeySet();
  private final BlockingQueue<Runnable> queue = new LinkedBlockingQueue<>();
  private final ThreadPoolExecutor pool =
      new ThreadPoolExecutor(
          MIN_THREADS, MIN_THREADS, 30, TimeUnit.SECONDS, queue, this::newThread);

  Writers(LongSupplier nanoTime) {
    this.nanoTime = nanoTime;
    pool.allowCoreThreadTimeOut(true);
  }

  private record QueuedWrite(Runnable task, long queuedAt) implements Runnable {
    @Override
    public void run() {
      task.run();
    }
  }

  /**
   * Queues a write, and grows the pool if the queue is stuck.
   *
   * @throws RejectedExecutionException after {@link #shutdown}
   */
  @Override
  public void execute(Runnable write) {
    long now = nanoTime.getAsLong();
    pool.execute(new QueuedWrite(write, now));
    if (queue.peek() instanceof QueuedWrite first && now - first.queuedAt() >= STUCK_NANOS) {
      grow();
    }
  }

  private synchronized void grow() {
    int poolSize = pool.getCorePoolSize();
    if (poolSize == MAX_THREADS || threads.size() < poolSize) {
      return;
    }
    LOG.log(
        Level.ERROR,
        "answers to agents have waited over {0} s for a thread; doubling the pool. Stack traces of"
            + " its {1} threads:\n{2}",
        TimeUnit.NANOSECONDS.toSeconds(STUCK_NANOS),
        poolSize,
        threads.stream().map(Writers::stack).collect(Collectors.joining("\n")));
    pool.setMaximumPoolSize(poolSize * 2);
    pool.setCorePoolSize(poolSize * 2);
  }

  private static String stack(Thread thread) {
    return Arrays.stream(thread.getStackTrace())
        .map(frame -> "\n\tat " + frame)
        .collect(Collectors.joining("", thread.getState().toString(), ""));
  }

  private Thread newThread(Runnable work) {
    return Threads.daemon(
        "waggle-agentlink",
        () -> {
          threads.add(Thread.currentThread());
          try {
            work.run();
          } finally {
            threads.remove(Thread.currentThread());
          }
        });
  }

  /** Rejects new writes, and waits up to two seconds for the queued ones. */
  void shutdown() {
    pool.shutdown();
    try {
      pool.awaitTermination(2, TimeUnit.SECONDS);
    } catch (InterruptedException _) {
      Thread.currentThread().interrupt();
    }
  }
}

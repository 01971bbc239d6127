package dev.waggle.manager.adapter.raft;

import dev.waggle.manager.adapter.raft.disk.LogFailedException;
import dev.waggle.manager.adapter.raft.disk.LogFiles;
import dev.waggle.node.Threads;
import java.lang.System.Logger.Level;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.ScheduledThreadPoolExecutor;
import java.util.concurrent.TimeUnit;

/** The log's background thread: writes snapshots, and refills the reserve of disk space. */
final class LogUpkeep {
  private static final System.Logger LOG = System.getLogger(LogUpkeep.class.getName());
  private static final long MAX_BACKOFF_SECONDS = 60;

  private final ScheduledThreadPoolExecutor thread;

  LogUpkeep(String raftId) {
    thread = new ScheduledThreadPoolExecutor(1, t -> Threads.daemon("raft-snapshot-" + raftId, t));
    thread.setExecuteExistingDelayedTasksAfterShutdownPolicy(false);
  }

  void scheduleReserveRefill(LogFiles files) {
    thread.scheduleWithFixedDelay(files::refillReserve, 1, 1, TimeUnit.SECONDS);
  }

  /** Runs the work. If a write fails and leaves the log whole, it is retried until it succeeds. */
  CompletableFuture<Void> run(Runnable work) {
    CompletableFuture<Void> done = new CompletableFuture<>();
    thread.execute(() -> attempt(work, done, 1));
    return done;
  }

  private void attempt(Runnable work, CompletableFuture<Void> done, long pauseSeconds) {
    try {
      work.run();
      done.complete(null);
    } catch (RuntimeException | Error e) {
      if (e instanceof LogFailedException failed && failed.isHarmless() && !thread.isShutdown()) {
        LOG.log(Level.WARNING, "{0}; retrying in {1} s", e.getMessage(), pauseSeconds);
        long next = Math.min(2 * pauseSeconds, MAX_BACKOFF_SECONDS);
        thread.schedule(() -> attempt(work, done, next), pauseSeconds, TimeUnit.SECONDS);
      } else {
        done.completeExceptionally(e);
      }
    }
  }

  ExecutorService thread() {
    return thread;
  }
}

package dev.waggle.agent.adapter.engine.process;

import dev.waggle.agent.adapter.engine.Engine;
import dev.waggle.model.id.TaskId;
import dev.waggle.node.Threads;
import java.lang.System.Logger;
import java.lang.System.Logger.Level;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import java.util.function.BooleanSupplier;
import java.util.function.Consumer;

/** Polls the tasks' exit files ten times a second, which is cheaper than a thread per task. */
final class ProcessWatch implements Engine.Watch {
  private static final Logger LOG = System.getLogger(ProcessWatch.class.getName());
  private static final long POLL_MILLIS = 100;

  private final Map<TaskId, BooleanSupplier> exitChecks;
  private final Consumer<TaskId> onExit;
  private final Thread thread;

  private ProcessWatch(Map<TaskId, BooleanSupplier> exitChecks, Consumer<TaskId> onExit) {
    this.exitChecks = exitChecks;
    this.onExit = onExit;
    this.thread = Threads.daemon("waggle-process-watch", this::poll);
  }

  /**
   * Starts polling.
   *
   * @param exitChecks a has-exited check for each running task; entries are removed once reported
   */
  static ProcessWatch start(Map<TaskId, BooleanSupplier> exitChecks, Consumer<TaskId> onExit) {
    ProcessWatch watch = new ProcessWatch(exitChecks, onExit);
    watch.thread.start();
    return watch;
  }

  static Map<TaskId, BooleanSupplier> newExitChecks() {
    return new ConcurrentHashMap<>();
  }

  @Override
  public void close() {
    thread.interrupt();
  }

  private void poll() {
    while (!Thread.currentThread().isInterrupted()) {
      for (Map.Entry<TaskId, BooleanSupplier> entry : Set.copyOf(exitChecks.entrySet())) {
        if (hasEnded(entry.getValue())) {
          exitChecks.remove(entry.getKey(), entry.getValue());
          onExit.accept(entry.getKey());
        }
      }
      try {
        Thread.sleep(POLL_MILLIS);
      } catch (InterruptedException _) {
        Thread.currentThread().interrupt();
      }
    }
  }

  /** A failed check is retried at the next poll, and does not affect other tasks. */
  private static boolean hasEnded(BooleanSupplier check) {
    try {
      return check.getAsBoolean();
    } catch (RuntimeException | Error e) {
      LOG.log(Level.DEBUG, "cannot inspect a task", e);
      return false;
    }
  }
}

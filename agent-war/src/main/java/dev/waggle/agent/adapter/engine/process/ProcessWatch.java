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
  private static final long EVERY_MILLIS = 100;

  private final Map<TaskId, BooleanSupplier> running;
  private final Consumer<TaskId> changed;
  private final Thread thread;

  private ProcessWatch(Map<TaskId, BooleanSupplier> running, Consumer<TaskId> changed) {
    this.running = running;
    this.changed = changed;
    this.thread = Threads.daemon("waggle-process-watch", this::poll);
  }

  /**
   * Starts polling.
   *
   * @param running a has-exited check for each running task; entries are removed once reported
   */
  static ProcessWatch start(Map<TaskId, BooleanSupplier> running, Consumer<TaskId> changed) {
    ProcessWatch watch = new ProcessWatch(running, changed);
    watch.thread.start();
    return watch;
  }

  static Map<TaskId, BooleanSupplier> noTasks() {
    return new ConcurrentHashMap<>();
  }

  @Override
  public void close() {
    thread.interrupt();
  }

  private void poll() {
    while (!Thread.currentThread().isInterrupted()) {
      for (Map.Entry<TaskId, BooleanSupplier> entry : Set.copyOf(running.entrySet())) {
        if (hasEnded(entry.getValue())) {
          running.remove(entry.getKey(), entry.getValue());
          changed.accept(entry.getKey());
        }
      }
      try {
        Thread.sleep(EVERY_MILLIS);
      } catch (InterruptedException e) {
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

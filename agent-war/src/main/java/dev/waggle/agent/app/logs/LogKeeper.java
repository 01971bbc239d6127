package dev.waggle.agent.app.logs;

import dev.waggle.agent.adapter.engine.EngineFailure;
import dev.waggle.agent.adapter.engine.TaskOutput;
import dev.waggle.agent.adapter.engine.TaskRef;
import dev.waggle.agent.adapter.store.LogFiles;
import dev.waggle.agent.core.task.LocalTask;
import dev.waggle.model.id.NodeId;
import dev.waggle.model.id.TaskId;
import dev.waggle.model.task.TaskState;
import dev.waggle.node.DiskSpace;
import dev.waggle.node.Threads;
import dev.waggle.protocol.AssignedTask;
import dev.waggle.protocol.logs.LogOrigin;
import dev.waggle.protocol.logs.LogRules;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.lang.System.Logger;
import java.lang.System.Logger.Level;
import java.nio.file.Path;
import java.time.Duration;
import java.time.Instant;
import java.time.InstantSource;
import java.util.Collection;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.concurrent.Semaphore;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicBoolean;

/**
 * Keeps each task's log. It copies when the task has ended, since a prune or an image's clean-up
 * may remove the container. No report waits for that, only the container's removal. The agent's
 * loop calls all but {@link #beforeRemoval}, and never blocks here.
 */
public final class LogKeeper implements AutoCloseable {
  private static final Logger LOG = System.getLogger(LogKeeper.class.getName());
  private static final int COPIES_AT_ONCE = 2;

  /** After these a container goes without its log: a power cut may have damaged that. */
  private static final int MAX_ATTEMPTS = 4;

  private static final Duration FIRST_RETRY = Duration.ofSeconds(10);
  private static final Duration TIMEOUT = Duration.ofMinutes(30);

  /** For a task that counts as running until it is removed. Volumes and other tasks wait for it. */
  private static final Duration SHORT_TIMEOUT = Duration.ofSeconds(20);

  private final Path data;
  private final TaskOutput.Source engine;
  private final InstantSource clock;
  private final DiskPressure space;
  private final ExecutorService threads =
      Executors.newCachedThreadPool(work -> Threads.daemon("waggle-agent-logs", work));
  private final Semaphore copying = new Semaphore(COPIES_AT_ONCE, true);
  private final Semaphore background = new Semaphore(COPIES_AT_ONCE);
  private final AtomicBoolean sweeping = new AtomicBoolean();
  private final Map<TaskId, Progress> progress = new ConcurrentHashMap<>();
  private Optional<NodeId> node = Optional.empty();
  private volatile Optional<LogStore> store = Optional.empty();
  private volatile Map<TaskId, LocalTask> tasks = Map.of();

  /** How far one task's copy is. A copy holds its monitor. */
  private static final class Progress {
    private volatile boolean isDone;
    private volatile Instant retryAt = Instant.MIN;
    private Duration pause = FIRST_RETRY;
    private int removals;
  }

  private enum Outcome {
    DONE(""),
    NO_ROOM("the disk does not take it"),
    UNREADABLE("the engine does not send all of it"),
    LATE("it takes too long to read");

    private final String why;

    Outcome(String why) {
      this.why = why;
    }
  }

  public LogKeeper(Path data, TaskOutput.Source engine) {
    this(data, engine, InstantSource.system(), new DiskPressure(data, DiskSpace::free));
  }

  LogKeeper(Path data, TaskOutput.Source engine, InstantSource clock, DiskPressure space) {
    this.data = data;
    this.engine = engine;
    this.clock = clock;
    this.space = space;
  }

  public void onMember(NodeId self) {
    if (!node.equals(Optional.of(self))) {
      store.ifPresent(LogStore::end);
      node = Optional.of(self);
      store = Optional.of(new LogStore(new LogFiles(data, self), clock, space));
    }
  }

  public boolean hasFiles() {
    return !LogFiles.nodesIn(data).isEmpty();
  }

  /** Deletes all: the users of the machine's next swarm must not read them. */
  public void onSwarmLeft() {
    Optional<LogStore> left = store;
    store = Optional.empty();
    left.ifPresent(LogStore::end);
    List<Path> directories = LogFiles.nodesIn(data);
    threads.execute(() -> {
      left.ifPresent(LogStore::awaitWrites);
      directories.forEach(LogFiles::deleteTree);
    });
  }

  public void onRules(LogRules rules) {
    store.ifPresent(own -> own.setRules(rules));
  }

  /**
   * Begins the copies and the deletions that are due.
   *
   * @param all must not change afterwards
   * @param awaitedSpace the engine's directories while a task or a pull waits for space, else none
   */
  public void step(Map<TaskId, LocalTask> all, List<Path> awaitedSpace) {
    space.setAwaited(awaitedSpace);
    tasks = all;
    progress.keySet().retainAll(all.keySet());
    if (store.isEmpty()) {
      return;
    }
    LogStore own = store.get();
    own.whole().retainAll(all.keySet());
    if (own.needsSweep() && sweeping.compareAndSet(false, true)) {
      inBackground(own::sweep, () -> sweeping.set(false));
    }
    Instant now = clock.instant();
    for (LocalTask task : all.values()) {
      if (task.state().isTerminal()
          && own.rules().keep()
          && progressOf(task).retryAt.isBefore(now)
          && background.tryAcquire()) {
        Progress state = progressOf(task);
        state.retryAt = Instant.MAX;
        inBackground(() -> copyEarly(own, task, state), background::release);
      }
    }
  }

  private void copyEarly(LogStore own, LocalTask task, Progress state) {
    synchronized (state) {
      if (!state.isDone && copy(own, task, state) != Outcome.DONE) {
        state.retryAt = clock.instant().plus(state.pause);
        state.pause = state.pause.multipliedBy(2);
      }
    }
  }

  /**
   * Returns when the task's container may be removed. It looks again after an earlier copy, whose
   * files may have been deleted since.
   *
   * @param stop stops the container, so that its last lines are kept, too
   * @throws EngineFailure if the removal should be tried again
   */
  public void beforeRemoval(LocalTask task, Runnable stop) {
    Optional<LogStore> own = store;
    Optional<LogOrigin> origin = own.flatMap(it -> originOf(task).filter(it::allows));
    if (own.isEmpty() || origin.isEmpty()) {
      return;
    }
    stop.run();
    Progress state = progressOf(task);
    synchronized (state) {
      Outcome outcome = copy(own.get(), task, state);
      if (outcome == Outcome.UNREADABLE && ++state.removals < MAX_ATTEMPTS) {
        throw EngineFailure.temporary("cannot read the container's log yet");
      }
      if (outcome != Outcome.DONE) {
        LOG.log(
            Level.WARNING, "cannot keep the whole log of task {0}: {1}", task.id(), outcome.why);
        Instant end = task.state().isTerminal() ? task.status().timestamp() : clock.instant();
        own.get().addGap(origin.get(), end, outcome == Outcome.NO_ROOM);
      }
    }
  }

  private Outcome copy(LogStore own, LocalTask task, Progress state) {
    Optional<LogOrigin> origin = originOf(task).filter(own::allows);
    if (origin.isEmpty()) {
      return Outcome.DONE;
    }
    Duration timeout = task.state().isTerminal() ? TIMEOUT : SHORT_TIMEOUT;
    LogCopy copy =
        new LogCopy(own, engine, TaskRef.of(task.assigned()), origin.get(), clock, timeout);
    state.isDone = false;
    try {
      if (!copying.tryAcquire(timeout.toMillis(), TimeUnit.MILLISECONDS)) {
        return Outcome.LATE;
      }
    } catch (InterruptedException e) {
      throw EngineFailure.interrupted(e);
    }
    try {
      copy.run();
      state.isDone = true;
      return Outcome.DONE;
    } catch (UncheckedIOException | IOException | EngineFailure e) {
      LOG.log(Level.DEBUG, "cannot copy the log of task {0}: {1}", task.id(), e.getMessage());
      own.whole().remove(task.id());
      if (e instanceof UncheckedIOException) {
        return Outcome.NO_ROOM;
      }
      return copy.isLate() ? Outcome.LATE : Outcome.UNREADABLE;
    } finally {
      copying.release();
    }
  }

  private Progress progressOf(LocalTask task) {
    return progress.computeIfAbsent(task.id(), _ -> new Progress());
  }

  private void inBackground(Runnable work, Runnable afterwards) {
    threads.execute(() -> {
      try {
        work.run();
      } catch (EngineFailure _) {
        LOG.log(Level.DEBUG, "the agent stops: its next start goes on with the copy");
      } finally {
        afterwards.run();
      }
    });
  }

  /** Empty if the task has no log. */
  static Optional<LogOrigin> originOf(LocalTask task) {
    AssignedTask assigned = task.assigned();
    return task.state().isBefore(TaskState.STARTING)
        ? Optional.empty()
        : LogOrigin.of(
            assigned.task(), assigned.spec(), assigned.serviceName(), assigned.serviceLabels());
  }

  Optional<LogStore> store() {
    return store;
  }

  Collection<LocalTask> tasks() {
    return tasks.values();
  }

  /** Whether the store has all that the task's container has. */
  boolean hasWhole(TaskId task) {
    Progress state = progress.get(task);
    return state != null
        && state.isDone
        && store.filter(it -> it.whole().contains(task)).isPresent();
  }

  @Override
  public void close() {
    threads.shutdownNow();
  }
}

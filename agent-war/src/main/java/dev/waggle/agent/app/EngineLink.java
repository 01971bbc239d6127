package dev.waggle.agent.app;

import dev.waggle.agent.adapter.engine.Engine;
import dev.waggle.agent.adapter.engine.EngineFacts;
import dev.waggle.agent.adapter.engine.EngineFailure;
import dev.waggle.agent.adapter.engine.TaskRef;
import dev.waggle.agent.core.node.EngineAbsence;
import dev.waggle.agent.core.node.NodeTasks;
import dev.waggle.agent.core.task.ContainerView;
import dev.waggle.agent.core.task.LocalTask;
import dev.waggle.model.id.NodeId;
import dev.waggle.model.id.TaskId;
import dev.waggle.model.task.ContainerStatus;
import java.lang.System.Logger;
import java.lang.System.Logger.Level;
import java.time.Duration;
import java.util.Collection;
import java.util.Optional;
import java.util.Set;
import java.util.SortedMap;
import java.util.concurrent.Executor;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.function.Consumer;
import java.util.function.Supplier;

/**
 * Monitors the engine's health, description and containers. Engine events are only hints: each one
 * triggers a fresh query. Confined to the loop's thread.
 */
final class EngineLink implements AutoCloseable {
  private static final Logger LOG = System.getLogger(EngineLink.class.getName());
  private static final long DESCRIBE_MILLIS = 20_000;
  private static final long RETRY_MILLIS = 1_000;

  /** Short, because clients are sent to dead tasks meanwhile. A false alarm only shifts traffic. */
  private static final Duration SUSPECT_AFTER = Duration.ofMillis(250);

  private static final Duration AWAY_AFTER = Duration.ofSeconds(5);

  private final Engine engine;
  private final EngineRunner runner;
  private final Executor loop;
  private final Listener listener;
  private final EngineAbsence absence = new EngineAbsence();
  private final ContainerChecks checks;
  private Optional<EngineFacts> facts = Optional.empty();
  private Optional<String> trouble = Optional.of("the engine has not answered yet");
  private Optional<NodeId> node = Optional.empty();
  private Optional<Begun> watch = Optional.empty();
  private boolean asked;
  private boolean describing;
  private boolean pinging;
  private volatile boolean refuses;
  private boolean beginningToWatch;
  private long describeAtMillis;
  private long watchAtMillis;
  private long listAtMillis;
  private long pollAtMillis;

  /** A started watch. Its {@code broken} flag may be set before the loop learns of the start. */
  private record Begun(Engine.Watch watch, AtomicBoolean broken) {}

  /** Receives what the engine reports. Called on the loop's thread. */
  interface Listener {
    /** The task, if the node still has it. */
    Optional<LocalTask> task(TaskId id);

    void seen(TaskId task, Optional<ContainerView> container);

    /** Tasks that have containers with this node's label. */
    void found(Set<TaskId> tasks);

    /** Tasks that have containers with the labels of other nodes. */
    void foundOfOtherNodes(SortedMap<NodeId, Set<TaskId>> tasks);

    long nowMillis();
  }

  EngineLink(Engine engine, EngineRunner runner, Executor loop, Listener listener) {
    this.engine = engine;
    this.runner = runner;
    this.loop = loop;
    this.listener = listener;
    this.checks = new ContainerChecks(engine, runner, loop, listener, this::ping);
  }

  /** Registers the container ids of the stored tasks with the engine adapter. */
  void restoreContainerIds(Collection<LocalTask> kept) {
    kept.forEach(task -> restoreContainerIds(engine, task));
  }

  /** Registers the container id from the task's status, if any, with the engine adapter. */
  static void restoreContainerIds(Engine engine, LocalTask task) {
    if (task.assigned().task().nodeId().isPresent()) {
      task.status()
          .containerStatus()
          .map(ContainerStatus::containerId)
          .filter(id -> !id.isEmpty())
          .ifPresent(id -> engine.restoreContainerId(TaskRef.of(task.assigned()), id));
    }
  }

  /** Returns the engine's description; empty until it has answered once. */
  Optional<EngineFacts> facts() {
    return facts;
  }

  /** Why the engine cannot be used now; empty if it can. */
  Optional<String> trouble() {
    return trouble;
  }

  Set<TaskId> unexplainedExits() {
    return checks.unexplainedExits();
  }

  EngineAbsence absence() {
    return absence;
  }

  boolean neverAnswered() {
    return asked && facts.isEmpty();
  }

  /** Sets the node whose containers are watched; empty stops the watch. */
  void follow(Optional<NodeId> followed) {
    if (!followed.equals(node)) {
      close();
      node = followed;
      watchAtMillis = 0;
      listAtMillis = 0;
    }
  }

  @Override
  public void close() {
    Optional<Begun> ended = watch;
    watch = Optional.empty();
    ended.ifPresent(w -> runner.query(w.watch()::close));
  }

  /** Starts the periodic queries that are due. */
  void tick(long now, NodeTasks tasks) {
    if (!describing && now >= describeAtMillis) {
      describing = true;
      boolean known = facts.isPresent();
      queryAsync(() -> describe(known), this::described, this::notDescribed);
    }
    node.ifPresent(n -> tick(now, n, tasks));
  }

  private void tick(long now, NodeId current, NodeTasks tasks) {
    if (watch.isEmpty() && !beginningToWatch && now >= watchAtMillis) {
      beginToWatch(current);
    }
    if (now >= listAtMillis) {
      listAtMillis = now + NodeTasks.LIST_MILLIS;
      queryAsync(() -> engine.tasksOf(current), listener::found, this::logFailure);
      queryAsync(
          () -> engine.tasksOfOtherNodes(current), listener::foundOfOtherNodes, this::logFailure);
    }
    if (now >= pollAtMillis) {
      pollAtMillis = now + NodeTasks.POLL_MILLIS;
      queryAsync(
          () -> engine.runningOf(current),
          running -> {
            tasks.toInspect(running).forEach(checks::check);
            checks.unexplainedExits().forEach(checks::check);
            absence.listed(listener.nowMillis());
          },
          this::logFailure);
    }
  }

  /** Runs on a query thread. The first call skips the ping: at boot the engine may be slow. */
  private EngineFacts describe(boolean known) {
    refuses = false;
    try {
      if (known) {
        engine.ping(AWAY_AFTER);
      }
      return engine.describe();
    } catch (EngineFailure e) {
      refuses = e.isRefusedConnection();
      throw e;
    }
  }

  private void described(EngineFacts answer) {
    if (absence.isAway()) {
      pollAtMillis = 0;
    }
    absence.answered();
    describing = false;
    asked = true;
    facts = Optional.of(answer);
    if (trouble.isPresent()) {
      LOG.log(
          Level.INFO,
          "the engine answers: {0}",
          answer.description().engineVersion().orElse("no version"));
    }
    trouble = Optional.empty();
    describeAtMillis = listener.nowMillis() + DESCRIBE_MILLIS;
  }

  private void notDescribed(String why) {
    absence.failed(refuses && facts.filter(known -> !known.liveRestore()).isPresent());
    describing = false;
    asked = true;
    if (!trouble.equals(Optional.of(why))) {
      LOG.log(Level.WARNING, "{0}", why);
    }
    trouble = Optional.of(why);
    describeAtMillis = listener.nowMillis() + RETRY_MILLIS;
  }

  private void beginToWatch(NodeId current) {
    beginningToWatch = true;
    AtomicBoolean broken = new AtomicBoolean();
    queryAsync(
        () -> engine.watch(current, checks, () -> loop.execute(() -> broken(broken))),
        begun -> watching(current, new Begun(begun, broken)),
        why -> {
          beginningToWatch = false;
          watchAtMillis = listener.nowMillis() + RETRY_MILLIS;
          logFailure(why);
        });
  }

  private void watching(NodeId watched, Begun begun) {
    beginningToWatch = false;
    if (begun.broken().get() || !node.equals(Optional.of(watched))) {
      runner.query(begun.watch()::close);
      return;
    }
    watch = Optional.of(begun);
    pollAtMillis = 0; // catch up on changes from before the watch began
  }

  private void broken(AtomicBoolean which) {
    which.set(true);
    if (watch.filter(begun -> !begun.broken().get()).isEmpty()) {
      close();
    }
    watchAtMillis = listener.nowMillis() + RETRY_MILLIS;
    describeAtMillis = 0;
    ping();
  }

  /** Detects an engine shutdown, which sends no event and leaves the event stream open. */
  private void ping() {
    if (!pinging && trouble.isEmpty()) {
      pinging = true;
      queryAsync(
          () -> {
            engine.ping(SUSPECT_AFTER);
            return true;
          },
          this::pinged,
          why -> pinged(false));
    }
  }

  private void pinged(boolean answered) {
    pinging = false;
    if (!answered && trouble.isEmpty()) {
      absence.failed(false);
      describeAtMillis = 0;
    }
  }

  private <T> void queryAsync(Supplier<T> question, Consumer<T> answer, Consumer<String> failed) {
    runner.query(
        () -> {
          try {
            T result = question.get();
            loop.execute(() -> answer.accept(result));
          } catch (RuntimeException e) {
            String why = GuardedEngine.words(e);
            loop.execute(() -> failed.accept(why));
          } catch (Error fault) {
            // without an answer the loop would wait for ever
            loop.execute(() -> failed.accept("internal error on this node: " + fault));
          }
        });
  }

  private void logFailure(String why) {
    LOG.log(Level.DEBUG, "{0}", why);
  }
}

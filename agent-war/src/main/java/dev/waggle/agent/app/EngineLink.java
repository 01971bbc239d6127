package dev.waggle.agent.app;

import dev.waggle.agent.adapter.engine.Engine;
import dev.waggle.agent.adapter.engine.EngineFacts;
import dev.waggle.agent.adapter.engine.EngineFailure;
import dev.waggle.agent.adapter.engine.TaskRef;
import dev.waggle.agent.core.node.EngineOutage;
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
  private static final Duration QUICK_PING_TIMEOUT = Duration.ofMillis(250);

  private static final Duration PING_TIMEOUT = Duration.ofSeconds(5);

  private final Engine engine;
  private final EngineRunner runner;
  private final Executor loop;
  private final Listener listener;
  private final EngineOutage outage = new EngineOutage();
  private final ContainerChecks checks;
  private Optional<EngineFacts> facts = Optional.empty();
  private Optional<String> trouble = Optional.of("the engine has not answered yet");
  private Optional<NodeId> node = Optional.empty();
  private Optional<ActiveWatch> watch = Optional.empty();
  private boolean hasQueried;
  private boolean describing;
  private boolean pinging;
  private volatile boolean connectionRefused;
  private boolean beginningToWatch;
  private long describeAtMillis;
  private long watchAtMillis;
  private long listAtMillis;
  private long pollAtMillis;

  /** A started watch. Its {@code broken} flag may be set before the loop learns of the start. */
  private record ActiveWatch(Engine.Watch watch, AtomicBoolean broken) {}

  /** Receives what the engine reports. Called on the loop's thread. */
  interface Listener {
    /** The task, if the node still has it. */
    Optional<LocalTask> task(TaskId id);

    void onInspected(TaskId task, Optional<ContainerView> container);

    /** Tasks that have containers with this node's label. */
    void onListed(Set<TaskId> tasks);

    /** Tasks that have containers with the labels of other nodes. */
    void onOtherNodesListed(SortedMap<NodeId, Set<TaskId>> tasks);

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
  void restoreContainerIds(Collection<LocalTask> stored) {
    stored.forEach(task -> restoreContainerIds(engine, task));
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

  Set<TaskId> uninspectedExits() {
    return checks.uninspectedExits();
  }

  EngineOutage outage() {
    return outage;
  }

  boolean neverAnswered() {
    return hasQueried && facts.isEmpty();
  }

  /** Sets the node whose containers are watched; empty stops the watch. */
  void watchNode(Optional<NodeId> newNode) {
    if (!newNode.equals(node)) {
      close();
      node = newNode;
      watchAtMillis = 0;
      listAtMillis = 0;
    }
  }

  @Override
  public void close() {
    Optional<ActiveWatch> ended = watch;
    watch = Optional.empty();
    ended.ifPresent(w -> runner.query(w.watch()::close));
  }

  /** Starts the periodic queries that are due. */
  void tick(long now, NodeTasks tasks) {
    if (!describing && now >= describeAtMillis) {
      describing = true;
      boolean known = facts.isPresent();
      queryAsync(() -> describe(known), this::onDescribed, this::onDescribeFailed);
    }
    node.ifPresent(n -> tick(now, n, tasks));
  }

  private void tick(long now, NodeId current, NodeTasks tasks) {
    if (watch.isEmpty() && !beginningToWatch && now >= watchAtMillis) {
      beginToWatch(current);
    }
    if (now >= listAtMillis) {
      listAtMillis = now + NodeTasks.LIST_MILLIS;
      queryAsync(() -> engine.tasksOf(current), listener::onListed, this::logFailure);
      queryAsync(
          () -> engine.tasksOfOtherNodes(current), listener::onOtherNodesListed, this::logFailure);
    }
    if (now >= pollAtMillis) {
      pollAtMillis = now + NodeTasks.POLL_MILLIS;
      queryAsync(
          () -> engine.runningTasks(current),
          running -> {
            tasks.toInspect(running).forEach(checks::check);
            checks.uninspectedExits().forEach(checks::check);
            outage.onListed(listener.nowMillis());
          },
          this::logFailure);
    }
  }

  /** Runs on a query thread. The first call skips the ping: at boot the engine may be slow. */
  private EngineFacts describe(boolean known) {
    connectionRefused = false;
    try {
      if (known) {
        engine.ping(PING_TIMEOUT);
      }
      return engine.describe();
    } catch (EngineFailure e) {
      connectionRefused = e.isRefusedConnection();
      throw e;
    }
  }

  private void onDescribed(EngineFacts answer) {
    if (outage.isDown()) {
      pollAtMillis = 0;
    }
    outage.onResponse();
    describing = false;
    hasQueried = true;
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

  private void onDescribeFailed(String why) {
    outage.onFailure(connectionRefused && facts.filter(known -> !known.liveRestore()).isPresent());
    describing = false;
    hasQueried = true;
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
        started -> onWatchStarted(current, new ActiveWatch(started, broken)),
        why -> {
          beginningToWatch = false;
          watchAtMillis = listener.nowMillis() + RETRY_MILLIS;
          logFailure(why);
        });
  }

  private void onWatchStarted(NodeId watched, ActiveWatch started) {
    beginningToWatch = false;
    if (started.broken().get() || !node.equals(Optional.of(watched))) {
      runner.query(started.watch()::close);
      return;
    }
    watch = Optional.of(started);
    pollAtMillis = 0; // catch up on changes from before the watch began
  }

  private void broken(AtomicBoolean brokenFlag) {
    brokenFlag.set(true);
    if (watch.filter(started -> !started.broken().get()).isEmpty()) {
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
            engine.ping(QUICK_PING_TIMEOUT);
            return true;
          },
          this::onPingResult,
          _ -> onPingResult(false));
    }
  }

  private void onPingResult(boolean answered) {
    pinging = false;
    if (!answered && trouble.isEmpty()) {
      outage.onFailure(false);
      describeAtMillis = 0;
    }
  }

  private <T> void queryAsync(Supplier<T> query, Consumer<T> answer, Consumer<String> onError) {
    runner.query(() -> {
      try {
        T result = query.get();
        loop.execute(() -> answer.accept(result));
      } catch (RuntimeException e) {
        String why = GuardedEngine.errorMessage(e);
        loop.execute(() -> onError.accept(why));
      } catch (Error fault) {
        // without an answer the loop would wait for ever
        loop.execute(() -> onError.accept("internal error on this node: " + fault));
      }
    });
  }

  private void logFailure(String why) {
    LOG.log(Level.DEBUG, "{0}", why);
  }
}

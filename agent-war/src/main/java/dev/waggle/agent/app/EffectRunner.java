package dev.waggle.agent.app;

import dev.waggle.agent.adapter.engine.Engine;
import dev.waggle.agent.adapter.engine.EngineFailure;
import dev.waggle.agent.adapter.engine.StopRule;
import dev.waggle.agent.adapter.engine.TaskRef;
import dev.waggle.agent.adapter.store.LocalTaskStore;
import dev.waggle.agent.core.node.Effect;
import dev.waggle.agent.core.node.PendingEffects;
import dev.waggle.agent.core.task.LocalTask;
import dev.waggle.agent.core.task.StepOutcome;
import dev.waggle.agent.core.task.TaskAction;
import dev.waggle.model.id.NodeId;
import dev.waggle.model.id.TaskId;
import dev.waggle.model.meta.FrozenText;
import dev.waggle.node.DiskSpace;
import java.io.UncheckedIOException;
import java.lang.System.Logger;
import java.lang.System.Logger.Level;
import java.util.Collection;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;

/**
 * The executor of the core's effects. It first writes the last version of each task to disk, then
 * starts the rest. A write failure delays only new tasks, which fail after a minute unless the disk
 * is full. Confined to the loop's thread.
 */
final class EffectRunner {
  private static final Logger LOG = System.getLogger(EffectRunner.class.getName());
  private static final long RETRY_MILLIS = 1_000;
  private static final StepOutcome NOT_BEGUN =
      StepOutcome.temporary("not started: the node cannot write to its data directory");

  private final LocalTaskStore store;
  private final Engine engine;
  private final EngineRunner runner;
  private final Outcomes outcomes;
  private final PendingEffects pending;
  private final Set<TaskRef> removing = ConcurrentHashMap.newKeySet();
  private Optional<String> trouble = Optional.empty();
  private boolean isDiskFull;
  private long retryAtMillis;

  /** Receives the outcome of each action, on the thread that ran it. */
  interface Outcomes {
    void onOutcome(TaskId task, TaskAction action, StepOutcome outcome);
  }

  EffectRunner(
      LocalTaskStore store,
      Collection<LocalTask> stored,
      Engine engine,
      EngineRunner runner,
      Outcomes outcomes) {
    this.store = store;
    this.pending = new PendingEffects(stored);
    this.engine = engine;
    this.runner = runner;
    this.outcomes = outcomes;
  }

  /** Returns the error while the task store cannot be written. */
  Optional<String> trouble() {
    return trouble;
  }

  /** Performs the effects, after any that are still waiting for the disk. */
  void perform(List<Effect> effects, Optional<NodeId> node, long nowMillis) {
    pending.add(effects);
    if (pending.isEmpty()) {
      return;
    }
    if (trySave(nowMillis)) {
      pending.onWritten().forEach(effect -> begin(effect, node));
      return;
    }
    PendingEffects.WriteFailure failure = pending.onWriteFailed(nowMillis);
    failure.toStart().forEach(effect -> begin(effect, node));
    String why = isDiskFull ? FrozenText.DISK_WAIT.text(trouble.orElse("")) : trouble.orElse("");
    StepOutcome waitStatus =
        new StepOutcome.Progress("waiting for the node's disk", Optional.of(why));
    failure.newlyDelayed().forEach(delayed -> report(delayed, waitStatus));
    failure.cancelled().forEach(delayed -> report(delayed, NOT_BEGUN));
    failure.timedOut().forEach(delayed -> report(delayed, new StepOutcome.Failed(isDiskFull, why)));
  }

  private void report(Effect.Begin delayed, StepOutcome outcome) {
    outcomes.onOutcome(delayed.task().id(), delayed.action(), outcome);
  }

  private boolean trySave(long nowMillis) {
    if (trouble.isPresent() && nowMillis < retryAtMillis) {
      return false;
    }
    try {
      save();
      trouble = Optional.empty();
      return true;
    } catch (UncheckedIOException e) {
      String why = "cannot save the state of tasks: " + e.getMessage();
      if (trouble.isEmpty()) {
        LOG.log(Level.ERROR, "{0}", why);
      }
      trouble = Optional.of(why);
      isDiskFull = DiskSpace.isFull(e);
      retryAtMillis = nowMillis + RETRY_MILLIS;
      return false;
    }
  }

  /** Saves the pending changes. Deletes come first, because they free disk space. */
  private void save() {
    Map<TaskId, Optional<LocalTask>> tasks = pending.tasks();
    tasks.forEach((id, stored) -> {
      if (stored.isEmpty()) {
        store.forget(id);
      }
    });
    pending.fence().ifPresent(highest -> store.putFence(highest.fence()));
    store.put(tasks.values().stream().flatMap(Optional::stream).toList());
  }

  private void begin(Effect effect, Optional<NodeId> node) {
    switch (effect) {
      case Effect.Begin begin -> {
        LOG.log(Level.DEBUG, "task {0}: {1}", begin.task().id(), begin.action());
        runner.begin(
            begin.task(),
            begin.action(),
            outcome -> outcomes.onOutcome(begin.task().id(), begin.action(), outcome));
      }
      case Effect.Cancel cancel -> runner.cancel(cancel.task());
      case Effect.RemoveStray stray ->
          node.ifPresent(n -> runner.runBlocking(() -> removeStray(new TaskRef(n, stray.task()))));
      case Effect.RemoveOrphan orphan ->
          runner.runBlocking(() -> removeStray(new TaskRef(orphan.node(), orphan.task())));
      case Effect.Store put ->
          LOG.log(Level.DEBUG, "task {0} is {1}", put.task().id(), put.task().state());
      case Effect.Forget _, Effect.StoreFence _, Effect.Resync _ -> {} // done by the loop
    }
  }

  /** Allows one removal per task at a time: a second signal may abort a graceful shutdown. */
  private void removeStray(TaskRef stray) {
    if (removing.add(stray)) {
      try {
        remove(stray);
      } finally {
        removing.remove(stray);
      }
    }
  }

  private void remove(TaskRef stray) {
    LOG.log(
        Level.INFO,
        "removing the container of task {0} of node {1}: the task no longer exists",
        stray.task(),
        stray.node());
    try {
      engine.remove(stray, StopRule.UNKNOWN_TASK);
    } catch (EngineFailure e) {
      LOG.log(Level.WARNING, "cannot remove the container; will retry: {0}", e.text());
    } catch (RuntimeException e) {
      LOG.log(Level.WARNING, "cannot remove the container; will retry: {0}", e.getMessage());
    }
  }
}

package dev.waggle.agent.app;

import dev.waggle.agent.adapter.engine.Engine;
import dev.waggle.agent.adapter.engine.TaskRef;
import dev.waggle.agent.core.task.ContainerView;
import dev.waggle.agent.core.task.LocalTask;
import dev.waggle.model.id.TaskId;
import dev.waggle.model.task.TaskState;
import java.util.HashMap;
import java.util.HashSet;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.Executor;

/**
 * Inspects containers that may have changed, one inspection at a time for each. Confined to the
 * loop's thread, except for the methods of {@link Engine.ChangeListener}.
 */
final class ContainerChecks implements Engine.ChangeListener {
  private final Engine engine;
  private final EngineRunner runner;
  private final Executor loop;
  private final EngineLink.Listener listener;
  private final Runnable onUnexpectedStop;
  private final Set<TaskId> checking = new HashSet<>();
  private final Set<TaskId> checkAgain = new HashSet<>();
  private final Set<TaskId> signalled = new HashSet<>();
  private final Map<TaskId, ContainerView> exited = new HashMap<>();

  /**
   * @param onUnexpectedStop called when a container that should run gets a signal or exits
   */
  ContainerChecks(
      Engine engine,
      EngineRunner runner,
      Executor loop,
      EngineLink.Listener listener,
      Runnable onUnexpectedStop) {
    this.engine = engine;
    this.runner = runner;
    this.loop = loop;
    this.listener = listener;
    this.onUnexpectedStop = onUnexpectedStop;
  }

  @Override
  public void accept(TaskId task) {
    loop.execute(() -> check(task));
  }

  @Override
  public void signalled(TaskId task) {
    loop.execute(() -> {
      if (shouldRun(task)) {
        signalled.add(task);
        onUnexpectedStop.run();
      }
    });
  }

  @Override
  public void exited(TaskId task, ContainerView container) {
    loop.execute(() -> {
      if (shouldRun(task)) {
        exited.put(task, container);
        onUnexpectedStop.run();
      }
      check(task);
    });
  }

  /** Returns the tasks whose exit event has arrived, but whose inspection is still pending. */
  Set<TaskId> uninspectedExits() {
    signalled.removeIf(task -> running(task).isEmpty());
    exited.keySet().removeIf(task -> running(task).isEmpty());
    return Set.copyOf(exited.keySet());
  }

  private boolean shouldRun(TaskId id) {
    return running(id).filter(task -> !task.mustStop()).isPresent();
  }

  private Optional<LocalTask> running(TaskId id) {
    return listener.task(id).filter(task -> task.state() == TaskState.RUNNING);
  }

  void check(TaskId task) {
    Optional<LocalTask> local = listener.task(task);
    if (local.isEmpty()) {
      return;
    }
    if (!checking.add(task)) {
      checkAgain.add(task);
      return;
    }
    TaskRef ref = TaskRef.of(local.get().assigned());
    runner.runShort(() -> {
      Optional<Optional<ContainerView>> result = tryInspect(ref);
      loop.execute(() -> onInspected(task, result));
    });
  }

  private Optional<Optional<ContainerView>> tryInspect(TaskRef ref) {
    try {
      return Optional.of(engine.inspect(ref));
    } catch (RuntimeException | Error _) {
      return Optional.empty(); // retried at the next poll
    }
  }

  /**
   * Stands in for a container that was removed before its inspection, as by {@code docker rm -f}.
   * Exit code 0 after a signal does not count: the engine's shutdown may have cut the work short.
   */
  private Optional<ContainerView> exitEvent(TaskId task) {
    return Optional.ofNullable(exited.get(task))
        .filter(exit -> exit.exitCode() != 0 || !signalled.contains(task));
  }

  private void onInspected(TaskId task, Optional<Optional<ContainerView>> result) {
    checking.remove(task);
    result.ifPresent(container -> listener.onInspected(task, container.or(() -> exitEvent(task))));
    if (checkAgain.remove(task)) {
      check(task);
    } else if (result
        .flatMap(container -> container)
        .filter(view -> view.phase() == ContainerView.Phase.RUNNING)
        .isPresent()) {
      exited.remove(task); // somebody has restarted it
    }
  }
}

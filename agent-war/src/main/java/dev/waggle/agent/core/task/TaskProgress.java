package dev.waggle.agent.core.task;

import dev.waggle.agent.core.task.ContainerView.Health;
import dev.waggle.model.spec.network.PortConfig;
import dev.waggle.model.task.ContainerStatus;
import dev.waggle.model.task.PortStatus;
import dev.waggle.model.task.TaskState;
import dev.waggle.model.task.TaskStatus;
import java.time.Instant;
import java.util.List;
import java.util.Optional;

/** Computes a task's status after an action. Pure: the time is an argument. */
public final class TaskProgress {
  private TaskProgress() {}

  /** The status after an action that the engine has no part in. */
  public static TaskStatus advanced(
      TaskStatus status, TaskAction.Advance step, EngineView engine, Instant now) {
    boolean runsOn = status.state() == TaskState.RUNNING && step.state() == TaskState.RUNNING;
    boolean isUnhealthy =
        runsOn && engine.container().filter(c -> c.health() == Health.UNHEALTHY).isPresent();
    boolean isPaused = runsOn && engine.container().filter(ContainerView::paused).isPresent();
    boolean isChecked =
        step.state() == TaskState.RUNNING
            && engine.container().filter(c -> c.health() != Health.NONE).isPresent();
    TaskStatus next =
        status
            .with()
            .timestamp(runsOn ? status.timestamp() : now)
            .state(step.state())
            .message(step.message().or(status::message))
            .err(step.err())
            .build();
    return withContainer(next, engine)
        .withContainerBookkeeping(
            own -> own.withUnhealthy(isUnhealthy).withPaused(isPaused).withChecked(isChecked));
  }

  /**
   * Returns the status after {@code action} has succeeded or failed; {@code engine} is the view
   * after it. Returns an equal status if there is nothing to report.
   */
  public static TaskStatus after(
      TaskStatus status, TaskAction action, StepOutcome outcome, EngineView engine, Instant now) {
    if (outcome instanceof StepOutcome.Failed failed) {
      return failed(status, action, failed, engine, now);
    }
    if (action instanceof TaskAction.Accept) {
      return done(status, TaskState.ACCEPTED, "accepted", engine, now);
    }
    if (action instanceof TaskAction.Prepare) {
      return status.state() == TaskState.STARTING
          ? done(status, TaskState.STARTING, "starting", engine, now)
          : done(status, TaskState.READY, "prepared", engine, now);
    }
    if (action instanceof TaskAction.Start && status.err().isPresent() && engine.runs()) {
      // Clear an earlier start error, so it is not shown while the task awaits its health check.
      return status.withErr(Optional.empty()).withTimestamp(now);
    }
    return status;
  }

  /** Adds the container's anonymous volumes to the status, once the engine reports them. */
  public static TaskStatus withVolumes(TaskStatus status, EngineView engine) {
    List<String> volumes = engine.container().map(ContainerView::volumes).orElse(List.of());
    return volumes.isEmpty()
        ? status
        : status.withContainerBookkeeping(own -> own.withVolumes(volumes));
  }

  /** Keeps the timestamp: {@code service ps} shows how long the task has been in its state. */
  public static TaskStatus withProgress(TaskStatus status, StepOutcome.Progress progress) {
    return status.withMessage(progress.message()).withErr(progress.trouble());
  }

  /** The status of a task that was to stop and has stopped. */
  public static TaskStatus shutDown(TaskStatus status, EngineView engine, Instant now) {
    return done(status, TaskState.SHUTDOWN, "shutdown", engine, now)
        .withContainerBookkeeping(
            own -> own.withKill(engine.container().flatMap(ContainerView::kill)));
  }

  private static TaskStatus done(
      TaskStatus status, TaskState state, String message, EngineView engine, Instant now) {
    return advanced(status, TaskAction.Advance.to(state, message), engine, now);
  }

  private static TaskStatus failed(
      TaskStatus status,
      TaskAction action,
      StepOutcome.Failed failed,
      EngineView engine,
      Instant now) {
    // A task that may still run never becomes terminal: inspect and stop are retried forever.
    boolean mayRun =
        action instanceof TaskAction.Await
            || action instanceof TaskAction.Stop
            || action instanceof TaskAction.Remove;
    if (failed.temporary() || mayRun) {
      return status.err().equals(Optional.of(failed.text()))
          ? status
          : status.withErr(failed.text()).withTimestamp(now);
    }
    Optional<String> message =
        action instanceof TaskAction.Accept
            ? Optional.of("resolving controller failed")
            : Optional.empty();
    TaskState end =
        status.state().isBefore(TaskState.STARTING) ? TaskState.REJECTED : TaskState.FAILED;
    return advanced(
        status, new TaskAction.Advance(end, message, Optional.of(failed.text())), engine, now);
  }

  private static TaskStatus withContainer(TaskStatus status, EngineView engine) {
    if (status.state().isBefore(TaskState.STARTING)) {
      return status;
    }
    Optional<ContainerStatus.Bookkeeping> bookkeeping =
        status.containerStatus().flatMap(ContainerStatus::bookkeeping);
    ContainerStatus container =
        engine
            .container()
            .map(c -> new ContainerStatus(c.id(), c.pid(), c.exitCode(), bookkeeping))
            .or(status::containerStatus)
            .orElse(new ContainerStatus("", 0, 0));
    List<PortConfig> ports = engine.container().map(ContainerView::ports).orElse(List.of());
    boolean bound = status.state() == TaskState.RUNNING && !ports.isEmpty();
    return status
        .withContainerStatus(
            status.state().isTerminal()
                ? container.withBookkeeping(own -> own.withListeners(Optional.empty()))
                : container)
        .withPortStatus(bound ? new PortStatus(Optional.of(ports)) : PortStatus.NONE);
  }
}

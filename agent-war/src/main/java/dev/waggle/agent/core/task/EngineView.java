package dev.waggle.agent.core.task;

import dev.waggle.agent.core.task.ContainerView.Health;
import dev.waggle.agent.core.task.ContainerView.Phase;
import dev.waggle.model.task.TaskState;
import java.util.Optional;

/**
 * The agent's knowledge of one task's container.
 *
 * @param checked whether the engine was asked since this process started
 * @param container what it showed; empty if there is none or it was not asked
 * @param revived whether the container runs again after it exited. Someone else restarted it,
 *     because the swarm never starts a container twice
 * @param mayStart whether a container that does not run may be prepared and started: not before
 *     this process has received its assignments, with their registry credentials
 * @param unstarted whether no container of the task has run, as far as is known. Only then may one
 *     that was removed be created again
 */
public record EngineView(
    boolean checked,
    Optional<ContainerView> container,
    boolean revived,
    boolean mayStart,
    boolean unstarted) {
  /** The engine is not checked yet, and nothing may start. */
  public static final EngineView UNKNOWN =
      new EngineView(false, Optional.empty(), false, false, false);

  /** Returns the initial view of a task. STARTING is stored before any start is requested. */
  public static EngineView initial(TaskState state) {
    return new EngineView(
        false, Optional.empty(), false, false, state.isBefore(TaskState.STARTING));
  }

  /**
   * Returns the view after an inspection; an empty {@code container} means that there is none. A
   * phase earlier than the known one is a late result or a restart, and does not replace it. An
   * unhealthy state is kept after the exit, because not all engines keep it.
   */
  public EngineView updated(Optional<ContainerView> container) {
    boolean restarted =
        container
            .filter(latest -> latest.phase() == Phase.RUNNING && hasEnded(latest.id()))
            .isPresent();
    Optional<ContainerView> merged = container.map(this::merge);
    return new EngineView(
        true,
        merged,
        restarted,
        mayStart,
        merged.map(c -> c.phase() == Phase.CREATED).orElse(unstarted));
  }

  /** Whether the container runs, whatever the task's state. */
  public boolean runs() {
    return revived || container.filter(old -> old.phase() == Phase.RUNNING).isPresent();
  }

  private boolean hasEnded(String id) {
    return container.filter(c -> c.id().equals(id) && c.phase() == Phase.EXITED).isPresent();
  }

  private ContainerView merge(ContainerView latest) {
    return this.container
        .filter(old -> old.id().equals(latest.id()))
        .filter(old -> old.phase().compareTo(latest.phase()) > 0)
        .orElseGet(() -> rememberingUnhealthy(latest));
  }

  private ContainerView rememberingUnhealthy(ContainerView latest) {
    ContainerView known = container.filter(c -> c.id().equals(latest.id())).orElse(null);
    return known != null && known.health() == Health.UNHEALTHY && latest.phase() == Phase.EXITED
        ? latest.withHealth(Health.UNHEALTHY).withFailedCheck(known.failedCheck())
        : latest;
  }

  /** Returns a view without the container, so that the engine is queried again. */
  public EngineView unchecked() {
    return new EngineView(false, Optional.empty(), false, mayStart, unstarted);
  }

  public EngineView allowedToStart(boolean mayStart) {
    return new EngineView(checked, container, revived, mayStart, unstarted);
  }
}

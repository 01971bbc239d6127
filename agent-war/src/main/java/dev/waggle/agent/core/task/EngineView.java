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
  public static EngineView before(TaskState state) {
    return new EngineView(
        false, Optional.empty(), false, false, state.isBefore(TaskState.STARTING));
  }

  /**
   * Returns the view after an inspection; an empty {@code container} means that there is none. A
   * phase earlier than the known one is a late result or a restart, and does not replace it. An
   * unhealthy state is kept after the exit, because not all engines keep it.
   */
  public EngineView showing(Optional<ContainerView> container) {
    boolean again =
        container
            .filter(shown -> shown.phase() == Phase.RUNNING && hasEnded(shown.id()))
            .isPresent();
    Optional<ContainerView> now = container.map(this::following);
    return new EngineView(
        true, now, again, mayStart, now.map(c -> c.phase() == Phase.CREATED).orElse(unstarted));
  }

  /** Whether the container runs, whatever the task's state. */
  public boolean runs() {
    return revived || container.filter(held -> held.phase() == Phase.RUNNING).isPresent();
  }

  private boolean hasEnded(String id) {
    return container.filter(c -> c.id().equals(id) && c.phase() == Phase.EXITED).isPresent();
  }

  private ContainerView following(ContainerView shown) {
    return this.container
        .filter(held -> held.id().equals(shown.id()))
        .filter(held -> held.phase().compareTo(shown.phase()) > 0)
        .orElseGet(() -> rememberingUnhealthy(shown));
  }

  private ContainerView rememberingUnhealthy(ContainerView shown) {
    return container
        .filter(c -> c.id().equals(shown.id()) && c.health() == Health.UNHEALTHY)
        .filter(c -> shown.phase() == Phase.EXITED)
        .map(c -> shown.withHealth(Health.UNHEALTHY).withFailedCheck(c.failedCheck()))
        .orElse(shown);
  }

  /** Returns a view without the container, so that the engine is queried again. */
  public EngineView unchecked() {
    return new EngineView(false, Optional.empty(), false, mayStart, unstarted);
  }

  public EngineView allowedToStart(boolean mayStart) {
    return new EngineView(checked, container, revived, mayStart, unstarted);
  }
}

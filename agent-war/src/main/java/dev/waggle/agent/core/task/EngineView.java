package dev.waggle.agent.core.task;

import dev.waggle.agent.core.task.ContainerView.Health;
import dev.waggle.agent.core.task.ContainerView.Phase;
import dev.waggle.model.task.TaskState;
import java.util.Optional;

/**
 * What is known of the engine's side of one task.
 *
 * @param checked whether the engine was asked since this process started
 * @param container what it showed; empty if there is none or it was not asked
 * @param revived whether it runs again though it was seen to have ended: that is no work of the
 *     swarm, which starts no container twice
 * @param mayStart whether a container that does not run may be prepared and started: not before the
 *     managers have said, in this process's life, what this node has to run, and with which
 *     credentials
 * @param unstarted whether no container of the task has run, as far as is known. Only then may one
 *     that was removed be created again
 */
public record EngineView(
    boolean checked,
    Optional<ContainerView> container,
    boolean revived,
    boolean mayStart,
    boolean unstarted) {
  /** Nothing asked yet, nothing allowed yet. */
  public static final EngineView UNKNOWN =
      new EngineView(false, Optional.empty(), false, false, false);

  /**
   * The same for a task in that state. The state STARTING is stored before a start is requested.
   */
  public static EngineView before(TaskState state) {
    return new EngineView(
        false, Optional.empty(), false, false, state.isBefore(TaskState.STARTING));
  }

  /**
   * The same after the engine showed {@code container}; empty means that there is none. An earlier
   * phase than the one held was seen late, or is another run, and changes nothing here. That a
   * container was unhealthy is remembered after its end, which engines do not all show.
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

  /** Whether something runs, whatever the task has come to. */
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

  /** The same, no longer trusted: the engine is to be asked. */
  public EngineView unchecked() {
    return new EngineView(false, Optional.empty(), false, mayStart, unstarted);
  }

  public EngineView allowedToStart(boolean mayStart) {
    return new EngineView(checked, container, revived, mayStart, unstarted);
  }
}

package dev.waggle.manager.core.rules.write;

import dev.waggle.manager.core.state.decision.DecisionContext;
import dev.waggle.model.object.Service;
import dev.waggle.model.object.service.Hold;
import dev.waggle.model.object.service.UpdateState;
import dev.waggle.model.object.service.UpdateStatus;
import java.time.Instant;
import java.util.Optional;

/** Reports a policy's state in {@code UpdateStatus}, which the Docker CLI polls while it waits. */
public final class Statuses {
  private Statuses() {}

  /** Sets the update status, unless the service already has this state and message. */
  public static Service withStatus(
      Service service, UpdateState state, String message, DecisionContext context) {
    if (service
        .updateStatus()
        .filter(status -> status.state() == state && status.message().equals(message))
        .isPresent()) {
      return service;
    }
    Optional<Instant> now = Optional.of(context.wallClock());
    return service.withUpdateStatus(
        new UpdateStatus(
            state,
            service.hold().map(Hold::since).or(() -> now),
            state == UpdateState.COMPLETED ? now : Optional.empty(),
            message));
  }

  /** Sets the status of a manual rollback. A job's completes at once, as no task is replaced. */
  public static Service rollbackRequested(Service service, DecisionContext context) {
    Optional<Instant> now = Optional.of(context.wallClock());
    return service.withUpdateStatus(
        service.spec().isJob()
            ? new UpdateStatus(UpdateState.ROLLBACK_COMPLETED, now, now, "rollback completed")
            : new UpdateStatus(
                UpdateState.ROLLBACK_STARTED,
                now,
                Optional.empty(),
                "manually requested rollback"));
  }
}

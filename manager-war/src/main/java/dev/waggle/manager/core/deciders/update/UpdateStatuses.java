package dev.waggle.manager.core.deciders.update;

import dev.waggle.manager.core.state.decision.DecisionContext;
import dev.waggle.model.object.Service;
import dev.waggle.model.object.service.UpdateState;
import dev.waggle.model.object.service.UpdateStatus;
import java.util.Optional;

/**
 * The transitions of a service's update status, with Docker's state names:
 *
 * <pre>
 * none ──begun──► updating ──► completed
 *                    ├──failed, pause──► paused
 *                    └──failed, rollback──► rollback_started ──► rollback_completed
 * any ──asked by a client──────────────────────┘  └──failed──► rollback_paused
 * </pre>
 *
 * A changed spec goes from any of them to none.
 */
final class UpdateStatuses {
  private UpdateStatuses() {}

  /** Sets the status {@code updating}, unless the service has one, as during a rollback. */
  static Service begun(Service service, DecisionContext context) {
    return service.updateStatus().isPresent()
        ? service
        : service.withUpdateStatus(
            new UpdateStatus(
                UpdateState.UPDATING,
                Optional.of(context.wallClock()),
                Optional.empty(),
                "update in progress"));
  }

  static Service completed(Service service, DecisionContext context) {
    Service next =
        service.isRollingBack()
            ? transition(
                service, UpdateState.ROLLBACK_COMPLETED, "rollback completed" + cause(service))
            : transition(service, UpdateState.COMPLETED, "update completed");
    return next.updateStatus()
        .map(status -> next.withUpdateStatus(status.withCompletedAt(context.wallClock())))
        .orElse(next);
  }

  /** Keeps the reason for an automatic rollback, so that users can still inspect it later. */
  private static String cause(Service rollingBack) {
    return UpdateFailure.reasonOf(rollingBack).isPresent()
        ? ": " + WaitMessage.without(rollingBack)
        : "";
  }

  static Service paused(Service service, String why) {
    return transition(
        service, service.isRollingBack() ? UpdateState.ROLLBACK_PAUSED : UpdateState.PAUSED, why);
  }

  /** Changes the state and message of the update status, if the service has one. */
  static Service transition(Service service, UpdateState state, String message) {
    return service
        .updateStatus()
        .map(status -> service.withUpdateStatus(status.withState(state).withMessage(message)))
        .orElse(service);
  }
}

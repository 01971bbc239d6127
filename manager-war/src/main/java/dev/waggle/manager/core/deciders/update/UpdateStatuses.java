package dev.waggle.manager.core.deciders.update;

import dev.waggle.manager.core.state.decision.DecisionContext;
import dev.waggle.model.object.Service;
import dev.waggle.model.object.service.UpdateState;
import dev.waggle.model.object.service.UpdateStatus;
import java.util.Optional;

/**
 * How far an update is, in Docker's words:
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

  /** With the status of an update that begins to replace tasks; a rollback has its own already. */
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
    Service moved =
        service.isRollingBack()
            ? moved(service, UpdateState.ROLLBACK_COMPLETED, "rollback completed" + cause(service))
            : moved(service, UpdateState.COMPLETED, "update completed");
    return moved
        .updateStatus()
        .map(status -> moved.withUpdateStatus(status.withCompletedAt(context.wallClock())))
        .orElse(moved);
  }

  /** A user who inspects it later must still learn why the service went back by itself. */
  private static String cause(Service rollingBack) {
    return rollingBack
        .updateStatus()
        .filter(any -> UpdateFailure.reasonOf(rollingBack).isPresent())
        .map(status -> ": " + status.message())
        .orElse("");
  }

  static Service paused(Service service, String why) {
    return moved(
        service, service.isRollingBack() ? UpdateState.ROLLBACK_PAUSED : UpdateState.PAUSED, why);
  }

  /** With another state and message; a service without a status stays without. */
  static Service moved(Service service, UpdateState state, String message) {
    return service
        .updateStatus()
        .map(status -> service.withUpdateStatus(status.withState(state).withMessage(message)))
        .orElse(service);
  }
}

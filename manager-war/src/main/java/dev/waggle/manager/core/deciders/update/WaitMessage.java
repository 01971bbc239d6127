package dev.waggle.manager.core.deciders.update;

import dev.waggle.manager.core.deciders.orchestrator.TaskFactory;
import dev.waggle.manager.core.rules.text.TaskErrors;
import dev.waggle.manager.core.state.ClusterState;
import dev.waggle.model.id.NodeId;
import dev.waggle.model.meta.FrozenText;
import dev.waggle.model.meta.Printable;
import dev.waggle.model.object.Service;
import dev.waggle.model.object.service.UpdateStatus;
import dev.waggle.protocol.PullReport;
import java.util.Optional;

/**
 * Writes what an update waits for at the end of its status message, and reads it back. Docker's
 * clients see the wait there, and so do the history and the managers that do not lead. Viewers read
 * it.
 */
public final class WaitMessage {
  private static final int MAX_LENGTH = 200;

  private WaitMessage() {}

  static String forImage(ClusterState state, Service service, NodeId node, PullReport report) {
    String redacted =
        TaskErrors.redactAll(TaskErrors.redact(report.text(), TaskFactory.retainedSpec(service)));
    String name = UpdateFailure.nameOf(state, node);
    String why = Printable.cut(redacted, MAX_LENGTH);
    return report.hasEnded()
        ? FrozenText.IMAGE_RETRY.text(name, why)
        : FrozenText.IMAGE_WAIT.text(name + ": " + why);
  }

  /** Returns "" while the update only awaits its own task. */
  static String forLimit(ClusterState state, Service service, boolean isIdle) {
    return UpdateLimit.reached(state, service)
        .filter(now -> isIdle || now.isStalled())
        .map(now -> FrozenText.LIMIT_WAIT.text(now.text()))
        .orElse("");
  }

  /** Replaces the wait that the status names. */
  static Service with(Service service, String wait) {
    return service.withUpdateStatus(
        service.updateStatus().map(status -> status.withMessage(without(service) + wait)));
  }

  /** Returns the wait that the status names, with the "; " before it; "" if there is none. */
  public static String of(Service service) {
    return find(service, FrozenText.IMAGE_WAIT)
        .or(() -> find(service, FrozenText.LIMIT_WAIT))
        .orElse("");
  }

  public static boolean namesImage(Service service) {
    return find(service, FrozenText.IMAGE_WAIT).isPresent();
  }

  /** Whether the update tolerates failures, but can replace no task because the pull fails. */
  public static boolean namesFailedPull(Service service) {
    return FrozenText.IMAGE_RETRY.begins(of(service));
  }

  /** Returns the status message without its wait. */
  public static String without(Service service) {
    return message(service).replace(of(service), "");
  }

  private static Optional<String> find(Service service, FrozenText wait) {
    return wait.find(message(service), 0);
  }

  private static String message(Service service) {
    return service.updateStatus().map(UpdateStatus::message).orElse("");
  }
}

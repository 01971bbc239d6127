package dev.waggle.manager.core.deciders.update;

import dev.waggle.manager.core.deciders.orchestrator.TaskFactory;
import dev.waggle.manager.core.deciders.text.TaskErrors;
import dev.waggle.manager.core.state.ClusterState;
import dev.waggle.model.id.NodeId;
import dev.waggle.model.meta.Printable;
import dev.waggle.model.object.Service;
import dev.waggle.model.object.service.UpdateStatus;
import dev.waggle.protocol.PullReport;

/** The end of an update's status message while it waits for its image. Viewers read it. */
public final class ImageWait {
  private static final String WAITING = "; waiting for the image on ";
  private static final String RETRYING = ", which tries again: ";
  private static final int MAX_LENGTH = 200;

  private ImageWait() {}

  static String text(ClusterState state, Service service, NodeId node, PullReport report) {
    String redacted =
        TaskErrors.redactAll(TaskErrors.redact(report.text(), TaskFactory.retainedSpec(service)));
    return WAITING
        + UpdateFailure.nameOf(state, node)
        + (report.hasEnded() ? RETRYING : ": ")
        + Printable.cut(redacted, MAX_LENGTH);
  }

  /** Returns the part of the service's status that names the wait; "" if there is none. */
  public static String of(Service service) {
    return service
        .updateStatus()
        .map(UpdateStatus::message)
        .filter(message -> message.contains(WAITING))
        .map(message -> message.substring(message.indexOf(WAITING)))
        .orElse("");
  }

  /** Whether the update tolerates failures, but can replace no task because the pull fails. */
  public static boolean isBlocked(Service service) {
    return of(service).contains(RETRYING);
  }

  static Service with(Service service, String text) {
    return service.withUpdateStatus(
        service
            .updateStatus()
            .map(status -> status.withMessage(status.message().replace(of(service), "") + text)));
  }
}

package dev.waggle.manager.core.deciders.update;

import dev.waggle.manager.core.deciders.orchestrator.TaskFactory;
import dev.waggle.manager.core.deciders.text.TaskErrors;
import dev.waggle.manager.core.state.ClusterState;
import dev.waggle.model.id.NodeId;
import dev.waggle.model.meta.FrozenText;
import dev.waggle.model.meta.Printable;
import dev.waggle.model.object.Service;
import dev.waggle.protocol.PullReport;

/** The end of an update's status message while it waits for its image. Viewers read it. */
public final class ImageWait {
  private static final int MAX_LENGTH = 200;

  private ImageWait() {}

  static String text(ClusterState state, Service service, NodeId node, PullReport report) {
    String redacted =
        TaskErrors.redactAll(TaskErrors.redact(report.text(), TaskFactory.retainedSpec(service)));
    String name = UpdateFailure.nameOf(state, node);
    String why = Printable.cut(redacted, MAX_LENGTH);
    return report.hasEnded()
        ? FrozenText.IMAGE_RETRY.text(name, why)
        : FrozenText.IMAGE_WAIT.text(name + ": " + why);
  }

  /** Returns the part of the service's status that names the wait; "" if there is none. */
  public static String of(Service service) {
    return service
        .updateStatus()
        .flatMap(status -> FrozenText.IMAGE_WAIT.find(status.message(), 0))
        .orElse("");
  }

  /** Whether the update tolerates failures, but can replace no task because the pull fails. */
  public static boolean isBlocked(Service service) {
    return FrozenText.IMAGE_RETRY.begins(of(service));
  }

  /** Replaces the wait that the status names, also if that is a {@link LimitWait}. */
  static Service with(Service service, String text) {
    String old = of(service).isEmpty() ? LimitWait.shown(service) : of(service);
    return service.withUpdateStatus(
        service
            .updateStatus()
            .map(status -> status.withMessage(status.message().replace(old, "") + text)));
  }
}

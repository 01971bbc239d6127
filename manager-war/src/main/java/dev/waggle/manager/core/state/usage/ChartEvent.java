package dev.waggle.manager.core.state.usage;

import dev.waggle.manager.core.state.ClusterEvent;
import dev.waggle.manager.core.state.ClusterState;
import dev.waggle.manager.core.state.slot.DesiredState;
import dev.waggle.model.id.NodeId;
import dev.waggle.model.id.ServiceId;
import dev.waggle.model.object.Service;
import dev.waggle.model.object.StoredObject;
import dev.waggle.model.object.Task;
import dev.waggle.model.object.service.ScaleStep;
import dev.waggle.model.task.TaskState;
import java.util.Optional;

/** An event on a usage chart. Viewers see its text, so it quotes no error and no spec. */
record ChartEvent(ServiceId service, Optional<NodeId> node, UsageHour.Cause cause, String text) {
  static Optional<ChartEvent> of(ClusterState state, ClusterEvent event) {
    StoredObject before = event.before().orElse(null);
    StoredObject after = event.after().orElse(null);
    if (after instanceof Service service) {
      return before instanceof Service old
          ? changed(old, service)
          : ofService(service, UsageHour.Cause.DEPLOY, "created");
    }
    return before instanceof Task old && after instanceof Task task
        ? ended(state, old, task)
        : Optional.empty();
  }

  private static Optional<ChartEvent> changed(Service old, Service service) {
    if (old.bookkeeping().specVersion() != service.bookkeeping().specVersion()
        && !old.spec().taskTemplate().equals(service.spec().taskTemplate())) {
      return ofService(
          service, UsageHour.Cause.DEPLOY, service.isRollingBack() ? "rolled back" : "updated");
    }
    long from = old.spec().replicas();
    long to = service.spec().replicas();
    return from == to
        ? Optional.empty()
        : ofService(
            service,
            UsageHour.Cause.SCALE,
            service
                .stepSince(old)
                .map(ScaleStep::text)
                .orElse("scaled from " + from + " to " + to));
  }

  private static Optional<ChartEvent> ofService(
      Service service, UsageHour.Cause cause, String text) {
    return Optional.of(new ChartEvent(service.id(), Optional.empty(), cause, text));
  }

  private static Optional<ChartEvent> ended(ClusterState state, Task old, Task task) {
    if (old.state().isTerminal() || !task.state().isTerminal() || !DesiredState.isWanted(old)) {
      return Optional.empty();
    }
    boolean failed = task.state() == TaskState.FAILED;
    return task.serviceId()
        .flatMap(state.services()::get)
        .filter(
            service -> failed || (task.state() == TaskState.COMPLETE && !service.spec().isJob()))
        .map(service ->
            new ChartEvent(
                service.id(),
                task.nodeId(),
                UsageHour.Cause.RESTART,
                service.name()
                    + (task.slot() > 0 ? "." + task.slot() : "")
                    + (failed ? " failed" : " exited")));
  }
}

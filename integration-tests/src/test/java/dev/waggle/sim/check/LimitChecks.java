package dev.waggle.sim.check;

import dev.waggle.manager.core.state.slot.NodeConditions;
import dev.waggle.model.object.Service;
import dev.waggle.model.object.Task;
import java.util.Set;
import java.util.stream.Collectors;

/** Checks that no planned stop leaves more replicas unavailable than the service's label allows. */
record LimitChecks(Invariants invariants) implements PolicyCheck {
  static final String LABEL = "max-unavailable";

  @Override
  public void applied(Step step) {
    for (Task old : step.stopped()) {
      Service service = step.serviceOf(old).orElseThrow();
      String limit = Step.label(service, LABEL);
      if (limit.isEmpty() || !old.status().isConfirmedRunning() || isShuttingDown(step, old)) {
        continue;
      }
      Set<Long> serving =
          step.after().tasksOf(service.id()).stream()
              .filter(task -> Step.serves(task) && !step.isLost(task))
              .map(Task::slot)
              .collect(Collectors.toSet());
      invariants.require(
          serving.contains(old.slot())
              || service.spec().replicas() - serving.size() <= Long.parseLong(limit),
          () -> "a stop exceeds " + LABEL + ", and leaves only " + serving + ": " + old);
    }
  }

  private static boolean isShuttingDown(Step step, Task task) {
    return NodeConditions.isShuttingDown(step.after(), task.nodeId().orElseThrow());
  }
}

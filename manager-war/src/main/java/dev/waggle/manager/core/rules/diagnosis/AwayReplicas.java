package dev.waggle.manager.core.rules.diagnosis;

import dev.waggle.manager.core.deciders.orchestrator.TaskStaleness;
import dev.waggle.manager.core.deciders.schedule.FreeResources;
import dev.waggle.manager.core.deciders.update.UpdateLimit;
import dev.waggle.manager.core.rules.diagnosis.Attempt.Phase;
import dev.waggle.manager.core.state.ClusterState;
import dev.waggle.manager.core.state.data.VolumePins;
import dev.waggle.manager.core.state.slot.NodeConditions;
import dev.waggle.manager.core.state.slot.TaskSlot;
import dev.waggle.model.constraint.ConstraintMatcher;
import dev.waggle.model.constraint.ConstraintParser;
import dev.waggle.model.object.Node;
import dev.waggle.model.object.Service;
import dev.waggle.model.object.Task;
import dev.waggle.model.policy.LocalData;
import dev.waggle.model.spec.service.TaskSpec;
import java.util.List;

/** The replicas that can only start when a node is back that is Down or drained. */
record AwayReplicas(ClusterState state, Service service, Diagnosis diagnosis) {
  /** Returns 0 unless the service waits for nothing else. */
  long count() {
    List<Node> away = nodes();
    if (away.isEmpty() || service.hold().isPresent() || service.isUpdatePaused()) {
      return 0;
    }
    if (TaskSlot.isGlobal(service)) {
      return diagnosis.specSlots().wanted() == 0 ? 1 : 0;
    }
    VolumePins pins = VolumePins.of(state);
    // The limit keeps the old tasks for as long as that replica is missing.
    boolean keepsOldTasks = UpdateLimit.stalled(state, service).isPresent();
    long count = 0;
    for (Attempt attempt : diagnosis.replicas().attempts()) {
      Task task = attempt.task();
      if (attempt.phase() == Phase.WAITS
          && away.stream().anyMatch(node -> pins.refusal(pins.pinnedData(task), node).isEmpty())
          && (keepsOldTasks || !TaskStaleness.isDirty(state, service, task))) {
        count++;
      } else if (!isSettled(attempt, keepsOldTasks)) {
        return 0;
      }
    }
    return count;
  }

  private boolean isSettled(Attempt attempt, boolean keepsOldTasks) {
    return switch (attempt.phase()) {
      case OVER, DONE -> true;
      case RUNS ->
          !service.spec().isJob()
              && attempt.task().status().isConfirmedRunning()
              && attempt.crashLoop().isEmpty()
              && (keepsOldTasks || !TaskStaleness.isDirty(state, service, attempt.task()));
      default -> false;
    };
  }

  List<Node> nodes() {
    return state.nodes().stream().filter(node -> isAway(node) && suits(node)).toList();
  }

  /** Whether no task of the service can run until a node is back. */
  boolean areAll() {
    if (nodes().isEmpty()) {
      return false;
    }
    VolumePins pins = VolumePins.of(state);
    List<LocalData> data = service.spec().replicas() > 1 ? List.of() : pins.pinnedData(service, 1);
    return state.nodes().stream()
        .filter(node -> suits(node) && pins.refusal(data, node).isEmpty())
        .allMatch(this::isAway);
  }

  private boolean isAway(Node node) {
    return NodeConditions.losesTasks(state, node.id());
  }

  /** Whether the node could take a task, if it had no other. */
  private boolean suits(Node node) {
    TaskSpec task = service.spec().taskTemplateOrEmpty();
    return FreeResources.of(node.description().resources()).has(task.reservations())
        && ConstraintParser.parseAll(task.placementOrDefault().constraintsOrEmpty())
            .filter(constraints -> ConstraintMatcher.matches(node, constraints))
            .isPresent();
  }
}

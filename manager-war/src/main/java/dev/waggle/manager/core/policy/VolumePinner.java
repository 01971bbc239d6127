package dev.waggle.manager.core.policy;

import dev.waggle.manager.core.decision.Decider;
import dev.waggle.manager.core.decision.DecisionContext;
import dev.waggle.manager.core.decision.Features;
import dev.waggle.manager.core.restart.Concerned;
import dev.waggle.manager.core.restart.RestartRule;
import dev.waggle.manager.core.slot.DirtyPlaces;
import dev.waggle.manager.core.slot.NodeStanding;
import dev.waggle.manager.core.slot.VolumePins;
import dev.waggle.manager.core.state.ClusterState;
import dev.waggle.manager.core.state.Draft;
import dev.waggle.model.meta.Feature;
import dev.waggle.model.object.Node;
import dev.waggle.model.object.Task;
import dev.waggle.model.policy.Label;
import dev.waggle.model.task.TaskState;
import java.util.Comparator;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;

/** Labels the node on which a task may have written to a pinned volume for the first time. */
public final class VolumePinner implements Decider {
  @Override
  public void decide(Draft draft, DecisionContext context) {
    ClusterState state = draft.state();
    if (!Features.isEnabled(state, Feature.POLICIES)) {
      return;
    }
    boolean nodesChanged = !draft.changedNodes().isEmpty();
    List<Task> started =
        Concerned.services(draft).stream()
            .filter(
                id ->
                    state
                        .services()
                        .get(id)
                        .map(service -> service.policies().pinned())
                        .orElse(true))
            .flatMap(
                id -> (nodesChanged ? state.tasksOf(id) : DirtyPlaces.tasks(draft, id)).stream())
            .filter(task -> VolumePins.isPinned(state, task))
            .filter(task -> mayHaveStarted(draft, task) || ranBeforeLabel(draft, task))
            .sorted(Comparator.comparingLong(task -> -task.bookkeeping().createdAtMillis()))
            .toList();
    if (!started.isEmpty()) {
      VolumePins pins = VolumePins.of(state);
      draft.byPolicy(Label.VOLUMES, () -> started.forEach(task -> pin(draft, context, pins, task)));
    }
  }

  /** The label has just come, and no task may be running: the newest that ran has the data. */
  private static boolean ranBeforeLabel(Draft draft, Task task) {
    return !VolumePins.isPinned(draft.base(), task) && hasStarted(task);
  }

  static boolean hasStarted(Task task) {
    return task.state().isAfter(TaskState.READY)
        && (task.state() != TaskState.REJECTED || RestartRule.wasEvicted(task));
  }

  /** A task that ended in an earlier round pins nothing: an operator may have moved its data. */
  private static boolean mayHaveStarted(Draft draft, Task task) {

    return draft
        .base()
        .tasks()
        .get(task.id())
        .flatMap(before -> VolumePins.boundTo(draft.base(), before))
        .filter(
            node ->
                hasStarted(task)
                    || task.desiredState() == TaskState.REMOVE
                    || NodeStanding.isLost(draft.state(), node.id()))
        .isPresent();
  }

  private static void pin(Draft draft, DecisionContext context, VolumePins pins, Task task) {
    List<String> volumes =
        VolumePins.volumes(draft.state(), task).stream()
            .filter(
                volume -> pins.holder(volume).map(Node::id).or(task::nodeId).equals(task.nodeId()))
            .toList();
    Node node = task.nodeId().flatMap(draft.state().nodes()::get).orElse(null);
    if (node != null && !volumes.isEmpty()) {
      Map<String, String> labels = new TreeMap<>(node.spec().labelsOrEmpty());
      volumes.forEach(volume -> labels.putIfAbsent(Label.PIN.key() + volume, "here"));
      if (!labels.equals(node.spec().labelsOrEmpty())) {
        draft.put(node.withSpec(node.spec().withLabels(labels)).withUpdatedAt(context.wallClock()));
      }
      pins.take(volumes, node);
    }
  }
}

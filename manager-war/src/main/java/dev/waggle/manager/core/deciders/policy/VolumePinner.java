package dev.waggle.manager.core.deciders.policy;

import dev.waggle.manager.core.deciders.data.UnusedPins;
import dev.waggle.manager.core.deciders.restart.AffectedServices;
import dev.waggle.manager.core.deciders.restart.RestartRule;
import dev.waggle.manager.core.state.ClusterState;
import dev.waggle.manager.core.state.Draft;
import dev.waggle.manager.core.state.data.DataClaims;
import dev.waggle.manager.core.state.data.NodePins;
import dev.waggle.manager.core.state.data.TaskData;
import dev.waggle.manager.core.state.data.VolumePins;
import dev.waggle.manager.core.state.decision.Decider;
import dev.waggle.manager.core.state.decision.DecisionContext;
import dev.waggle.manager.core.state.decision.TaskTransitions;
import dev.waggle.manager.core.state.slot.DirtySlots;
import dev.waggle.manager.core.state.slot.NodeConditions;
import dev.waggle.model.object.Node;
import dev.waggle.model.object.Task;
import dev.waggle.model.policy.LocalData;
import dev.waggle.model.task.TaskState;
import java.util.Comparator;
import java.util.List;
import java.util.Set;
import java.util.stream.Collectors;

/** Pins a volume or host path by labelling the first node on which a task may have written it. */
public final class VolumePinner implements Decider {
  @Override
  public void decide(Draft draft, DecisionContext context) {
    ClusterState state = draft.state();
    resetUnusedPins(draft, context);
    boolean nodesChanged = !draft.changedNodes().isEmpty();
    List<TaskData> started =
        AffectedServices.of(draft).stream()
            .filter(id ->
                state.services().get(id).stream()
                    .allMatch(found -> found.dataPolicy().followsPins()))
            .flatMap(
                id -> (nodesChanged ? state.tasksOf(id) : DirtySlots.tasks(draft, id)).stream())
            .filter(task -> mayHaveStarted(draft, task) || ranBeforeLabel(draft, task))
            .sorted(Comparator.comparingLong(task -> -task.bookkeeping().createdAtMillis()))
            .map(task -> new TaskData(state, task))
            .filter(task -> !task.mounted().isEmpty())
            .toList();
    if (!started.isEmpty()) {
      VolumePins pins = VolumePins.of(state);
      started.forEach(task -> pin(draft, context, pins, task));
    }
    if (!draft.changedNodes().isEmpty() && !state.delayedTasks().isEmpty()) {
      removeMisplaced(draft, context);
    }
  }

  /**
   * Lets a new service recreate the data of an unused pin. Users remove a service and its volume to
   * start afresh, and may redeploy before the next check removes the pin.
   */
  private static void resetUnusedPins(Draft draft, DecisionContext context) {
    Set<String> keys =
        draft.writtenServices().stream()
            .filter(id -> !draft.base().services().contains(id) && !draft.dataHint(id).searched())
            .flatMap(id -> draft.state().services().get(id).stream())
            .flatMap(service -> DataClaims.mounted(service.spec()).stream())
            .map(LocalData::key)
            .collect(Collectors.toSet());
    for (Node node : keys.isEmpty() ? List.<Node>of() : draft.base().nodes().values()) {
      if (keys.stream().anyMatch(key -> NodePins.has(node, key))) {
        new UnusedPins(draft.base())
            .of(node).stream()
                .filter(data -> keys.contains(data.key()))
                .forEach(data ->
                    NodePins.change(
                        draft,
                        context.wallClock(),
                        node.id(),
                        latest ->
                            NodePins.has(latest, data.key())
                                ? NodePins.withUnwritten(latest, data)
                                : latest));
      }
    }
  }

  /** Removes prepared replacements whose data was pinned to another node after scheduling. */
  private static void removeMisplaced(Draft draft, DecisionContext context) {
    ClusterState state = draft.state();
    VolumePins pins = VolumePins.of(state);
    for (Task task : state.delayedTasks()) {
      if (task.desiredState() == TaskState.READY
          && VolumePins.boundTo(state, task)
              .flatMap(node -> pins.refusal(pins.pinnedData(task), node))
              .isPresent()) {
        draft.put(TaskTransitions.desired(task, TaskState.REMOVE, context));
      }
    }
  }

  /** Whether the task ran before this round pinned its service, so its node may have the data. */
  private static boolean ranBeforeLabel(Draft draft, Task task) {
    return RestartRule.hasStarted(task)
        && new TaskData(draft.state(), task).policies().pinned()
        && !new TaskData(draft.base(), task).policies().pinned();
  }

  /** A task that ended in an earlier round pins nothing: an operator may have moved its data. */
  private static boolean mayHaveStarted(Draft draft, Task task) {
    return draft
        .base()
        .tasks()
        .get(task.id())
        .flatMap(before -> VolumePins.boundTo(draft.base(), before))
        .filter(node ->
            RestartRule.hasStarted(task)
                || task.desiredState() == TaskState.REMOVE
                || NodeConditions.isLost(draft.state(), node.id()))
        .isPresent();
  }

  private static void pin(
      Draft draft, DecisionContext context, VolumePins pins, TaskData taskData) {
    Task task = taskData.task();
    Node node = task.nodeId().flatMap(draft.state().nodes()::get).orElse(null);
    if (node == null) {
      return;
    }
    List<LocalData> claimed = taskData.claimed();
    for (LocalData data : taskData.mounted()) {
      // An unpinned service's task pins only data that it creates and a pinned service mounts.
      boolean shouldPin =
          claimed.contains(data)
              || NodePins.has(node, data.key())
              || (task.dataHint().isNew() && pins.isPinned(data));
      boolean isOldCopy =
          NodePins.note(node, data.key()).movedAway() && !mayHaveStarted(draft, task);
      if (shouldPin && !isOldCopy && pins.refusal(List.of(data), node).isEmpty()) {
        pins.assign(List.of(data), node);
        NodePins.change(
            draft,
            context.wallClock(),
            node.id(),
            latest ->
                taskData.hasRun()
                    ? NodePins.withWritten(latest, data)
                    : NodePins.has(latest, data.key())
                        ? latest
                        : NodePins.withUnwritten(latest, data));
      }
    }
  }
}

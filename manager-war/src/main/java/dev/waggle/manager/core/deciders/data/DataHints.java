package dev.waggle.manager.core.deciders.data;

import dev.waggle.manager.core.state.ClusterState;
import dev.waggle.manager.core.state.Draft;
import dev.waggle.manager.core.state.data.DataClaims;
import dev.waggle.manager.core.state.data.LostData;
import dev.waggle.manager.core.state.data.NodePins;
import dev.waggle.manager.core.state.data.TaskData;
import dev.waggle.manager.core.state.decision.Decider;
import dev.waggle.manager.core.state.decision.DecisionContext;
import dev.waggle.manager.core.state.slot.TaskSlot;
import dev.waggle.model.id.NodeId;
import dev.waggle.model.id.ServiceId;
import dev.waggle.model.object.Service;
import dev.waggle.model.object.Task;
import dev.waggle.model.object.service.DataHint;
import dev.waggle.model.policy.Labels;
import dev.waggle.model.policy.LocalData;
import java.util.Comparator;
import java.util.List;
import java.util.Optional;

/** Records on each new task where its slot's data is, since older tasks may soon be deleted. */
public final class DataHints implements Decider {
  @Override
  public void decide(Draft draft, DecisionContext context) {
    ClusterState state = draft.state();
    if (!state.hasUnassignedTasks()) {
      return;
    }
    searchAgain(draft);
    for (ServiceId id : draft.dirtyServices()) {
      if (state.services().get(id).filter(DataHints::mayHaveData).isPresent()) {
        draft.putTasks(
            draft.dirtyTasks(id).stream()
                .map(Task::id)
                .distinct()
                .filter(task -> !draft.base().tasks().contains(task))
                .flatMap(task -> state.tasks().get(task).stream())
                .map(task -> task.withDataHint(hint(state, id, task, draft.dataHint(id))))
                .toList());
      }
    }
  }

  private static boolean mayHaveData(Service service) {
    return !TaskSlot.isGlobal(service)
        && !service.dataPolicy().ignoresPins()
        && (service.policies().volumes().isPresent()
            || service.dataPolicy().keepsDataByDefault()
            || !DataClaims.mounted(service.spec(), 1).isEmpty());
  }

  private static DataHint hint(
      ClusterState state, ServiceId service, Task task, DataHint deployHint) {
    List<TaskData> earlier =
        state.tasksIn(service, task.slot()).stream()
            .filter(old -> !old.id().equals(task.id()))
            .sorted(Comparator.comparingLong(old -> -old.bookkeeping().createdAtMillis()))
            .map(old -> new TaskData(state, old))
            .toList();
    return deployHint
        .withSearched(deployHint.searched() || task.dataHint().searched())
        .withLastNode(
            earlier.stream()
                .flatMap(old -> nodeWithData(old).stream())
                .findFirst()
                .or(deployHint::lastNode))
        .withKept(earlier.stream().findFirst().map(DataHints::keptVolumes).orElse(List.of()));
  }

  private static List<String> keptVolumes(TaskData earlier) {
    return earlier.hasRun()
        ? earlier.keptVolumes().stream()
            .filter(earlier.claimed()::contains)
            .map(LocalData::key)
            .toList()
        : earlier.task().dataHint().kept();
  }

  /**
   * Restarts the searches when a pin is removed: they skipped data that was pinned then. A machine
   * that joins must be asked, too, before a task starts on an old copy there.
   */
  private static void searchAgain(Draft draft) {
    boolean pinLost =
        draft.changedNodes().stream()
            .flatMap(id -> draft.base().nodes().get(id).stream())
            .anyMatch(before ->
                Labels.pins(before.spec()).stream()
                    .anyMatch(key ->
                        draft
                            .state()
                            .nodes()
                            .get(before.id())
                            .filter(after -> NodePins.has(after, key))
                            .isEmpty()));
    boolean joined =
        draft.changedNodes().stream()
            .anyMatch(
                id -> draft.state().nodes().contains(id) && !draft.base().nodes().contains(id));
    if (pinLost || (joined && LostData.mayTurnUpAfter(draft.state()).isPresent())) {
      forgetSearches(draft);
    }
  }

  /** Makes each task that waits for a node wait for a new search for its unpinned data. */
  public static void forgetSearches(Draft draft) {
    draft.putTasks(
        draft.state().unassignedTasks().stream()
            .map(task ->
                task.withDataHint(
                    task.dataHint().withSearched(false).withObstacle(Optional.empty())))
            .toList());
  }

  private static Optional<NodeId> nodeWithData(TaskData earlier) {
    return earlier.hasRun() && earlier.mounted().stream().anyMatch(LocalData::writable)
        ? earlier.task().nodeId()
        : earlier.task().dataHint().lastNode();
  }
}

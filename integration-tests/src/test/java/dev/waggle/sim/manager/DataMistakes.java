package dev.waggle.sim.manager;

import dev.waggle.manager.core.deciders.restart.RestartRule;
import dev.waggle.manager.core.state.ClusterState;
import dev.waggle.manager.core.state.Draft;
import dev.waggle.manager.core.state.data.TaskData;
import dev.waggle.manager.core.state.decision.Decider;
import dev.waggle.manager.core.state.decision.DecisionContext;
import dev.waggle.manager.core.state.decision.TaskTransitions;
import dev.waggle.manager.core.state.slot.DesiredState;
import dev.waggle.model.object.Task;
import dev.waggle.model.task.TaskState;
import dev.waggle.sim.world.Bug;
import dev.waggle.sim.world.Simulation;

/** Injects the planted bugs about pinned volumes. Runs after the real deciders. */
record DataMistakes(Simulation world) implements Decider {
  @Override
  public void decide(Draft draft, DecisionContext context) {
    ClusterState state = draft.state();
    if (world.has(Bug.ONLY_LABELLED_TASKS_FOLLOW)) {
      state.tasks().stream()
          .filter(task ->
              task.nodeId().isPresent()
                  && draft.base().tasks().get(task.id()).flatMap(Task::nodeId).isEmpty())
          .filter(task -> !new TaskData(state, task).policies().pinned())
          .forEach(task -> draft.put(task.withNodeId(state.nodes().keys().findFirst())));
    }
    if (world.has(Bug.WRITER_AWAITED_ONLY_A_WHILE)) {
      state.delayedTasks().stream()
          .filter(task -> task.desiredState() == TaskState.READY)
          .filter(task ->
              task.bookkeeping().awaitUntilMillis().orElse(Long.MAX_VALUE)
                  <= context.clusterMillis())
          .forEach(
              task -> draft.put(TaskTransitions.desired(task, DesiredState.of(task), context)));
    }
    if (world.has(Bug.EVICTED_WRITER_REAPED)) {
      state.tasks().stream().filter(RestartRule::wasEvicted).forEach(draft::remove);
    }
    if (world.has(Bug.REMOVED_WRITER_REAPED)) {
      state.tasks().stream()
          .filter(task -> task.desiredState() == TaskState.REMOVE)
          .forEach(draft::remove);
    }
  }
}

package dev.waggle.sim.check;

import dev.waggle.manager.core.state.ClusterState;
import dev.waggle.model.object.Node;
import dev.waggle.model.object.Task;
import dev.waggle.model.policy.Label;
import dev.waggle.model.task.TaskState;

/** Checks after each entry that privileged tasks are only on nodes that allow them. */
final class ConsentChecks {
  private ConsentChecks() {}

  /** Reads the labels themselves, so that it shares no mistake with the deciders. */
  static void check(Invariants invariants, Node node) {
    ClusterState state = invariants.newest();
    for (Task task : state.tasksOn(node.id())) {
      if (Invariants.wanted(task)
          && !task.state().isBefore(TaskState.ASSIGNED)
          && !task.state().isTerminal()) {
        String words =
            state.specOf(task).orElseThrow().serviceLabels().getOrDefault(Label.RUN.key(), "");
        invariants.require(
            !words.contains("--privileged")
                || node.spec().labelsOrEmpty().containsKey(Label.PRIVILEGED.key()),
            () -> task.id() + " is privileged without the consent of " + node.hostname());
      }
    }
  }
}

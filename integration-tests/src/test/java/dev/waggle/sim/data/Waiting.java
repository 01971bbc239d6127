package dev.waggle.sim.data;

import dev.waggle.manager.core.state.ClusterState;
import dev.waggle.sim.check.Invariants;
import java.util.List;

/** Describes, for the message of a failure, why services do not run. */
final class Waiting {
  private Waiting() {}

  static List<String> in(ClusterState state) {
    return state.services().stream()
        .flatMap(service ->
            state.tasksOf(service.id()).stream()
                .filter(Invariants::wanted)
                .map(task ->
                    "%s is %s %s"
                        .formatted(service.name(), task.state(), task.status().err().orElse(""))))
        .toList();
  }
}

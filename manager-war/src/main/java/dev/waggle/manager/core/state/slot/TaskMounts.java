package dev.waggle.manager.core.state.slot;

import dev.waggle.manager.core.state.ClusterState;
import dev.waggle.model.object.Task;
import dev.waggle.model.policy.AnonymousVolumes;
import dev.waggle.model.policy.LocalData;
import java.util.List;
import java.util.stream.Stream;

/**
 * What a task mounts in its slot. Whether that ties it to a node is for {@code TaskData} to say.
 */
public final class TaskMounts {
  private TaskMounts() {}

  /** Returns all mounted local data that outlives the task. */
  public static List<LocalData> all(ClusterState state, Task task) {
    return Stream.concat(declared(state, task).stream(), keptVolumes(state, task).stream())
        .toList();
  }

  public static List<LocalData> declared(ClusterState state, Task task) {
    return state
        .specOf(task)
        .map(spec -> LocalData.of(spec.serviceName(), spec.taskTemplate(), task.slot()))
        .orElse(List.of());
  }

  /** Returns the anonymous volumes that the slot keeps. Ignores reported names of other slots. */
  public static List<LocalData> keptVolumes(ClusterState state, Task task) {
    return task.anonymousVolumes().stream()
        .filter(volume -> isOfSlot(state, task, volume))
        .map(LocalData::volume)
        .toList();
  }

  public static boolean isOfSlot(ClusterState state, Task task, String volume) {
    return state
        .specOf(task)
        .filter(spec -> AnonymousVolumes.isOfSlot(volume, spec.serviceName(), task.slot()))
        .isPresent();
  }
}

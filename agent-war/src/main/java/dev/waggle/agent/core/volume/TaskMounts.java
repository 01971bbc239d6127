package dev.waggle.agent.core.volume;

import dev.waggle.agent.core.task.TaskAction;
import dev.waggle.model.id.TaskId;
import dev.waggle.model.id.VolumeId;
import dev.waggle.model.spec.service.TaskSpec;
import dev.waggle.model.spec.volume.Mount;
import dev.waggle.model.spec.volume.MountType;
import dev.waggle.protocol.AssignedTask;
import java.util.ArrayList;
import java.util.Iterator;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;

/**
 * The cluster volumes of the tasks that have not started yet.
 *
 * @param paths the host path of each volume that was mounted for a task
 * @param stale mounts so old that they must be repeated before the start
 * @param waits the status message for a task that still waits for the volume
 */
public record TaskMounts(Map<Use, String> paths, Set<Use> stale, Map<VolumeId, String> waits) {
  public static final TaskMounts NONE = new TaskMounts(Map.of(), Set.of(), Map.of());

  /** A volume of a task. */
  public record Use(TaskId task, VolumeId volume) {}

  public Optional<String> waitReason(AssignedTask task, TaskAction action) {
    if (task.task().volumes().isEmpty()
        || !(action instanceof TaskAction.Prepare || action instanceof TaskAction.Start)) {
      return Optional.empty();
    }
    return task.task().volumeIds().stream()
        .filter(id ->
            !paths.containsKey(new Use(task.id(), id))
                || action instanceof TaskAction.Start && stale.contains(new Use(task.id(), id)))
        .findFirst()
        .map(id -> waits.getOrDefault(id, "waiting for volume " + id));
  }

  /** The task with a bind in place of each cluster volume that is mounted. */
  public AssignedTask withBindMounts(AssignedTask task) {
    Iterator<VolumeId> ids = task.task().volumeIds().iterator();
    if (!ids.hasNext()) {
      return task;
    }
    TaskSpec spec = task.spec();
    List<Mount> mounts = new ArrayList<>();
    for (Mount mount : spec.containerOrEmpty().mountsOrEmpty()) {
      String path = mount.isCluster() ? paths.get(new Use(task.id(), ids.next())) : null;
      mounts.add(
          path == null
              ? mount
              : mount
                  .with()
                  .type(Optional.of(MountType.BIND.apiName()))
                  .source(Optional.of(path))
                  .bindOptions(Optional.empty())
                  .volumeOptions(Optional.empty())
                  .tmpfsOptions(Optional.empty())
                  .build());
    }
    return task.withTask(
        task.task()
            .withSpec(
                spec.withContainerSpec(spec.containerOrEmpty().withMounts(Optional.of(mounts)))));
  }
}

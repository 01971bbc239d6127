package dev.waggle.protocol;

import dev.waggle.model.id.ConfigId;
import dev.waggle.model.id.SecretId;
import dev.waggle.model.id.TaskId;
import dev.waggle.model.meta.Copies;
import dev.waggle.model.object.Config;
import dev.waggle.model.object.Secret;
import java.util.List;

/**
 * The changes to a node's assignments since the previous message.
 *
 * @param sequence the previous message's number plus one
 * @param tasks new and changed tasks
 * @param removedTasks tasks to stop and remove
 */
public record AssignmentChange(
    Fence fence,
    long sequence,
    List<AssignedTask> tasks,
    List<TaskId> removedTasks,
    List<Secret> secrets,
    List<SecretId> removedSecrets,
    List<Config> configs,
    List<ConfigId> removedConfigs) {
  public AssignmentChange {
    tasks = Copies.of(tasks);
    removedTasks = Copies.of(removedTasks);
    secrets = Copies.of(secrets);
    removedSecrets = Copies.of(removedSecrets);
    configs = Copies.of(configs);
    removedConfigs = Copies.of(removedConfigs);
  }

  public boolean isEmpty() {
    return tasks.isEmpty()
        && removedTasks.isEmpty()
        && secrets.isEmpty()
        && removedSecrets.isEmpty()
        && configs.isEmpty()
        && removedConfigs.isEmpty();
  }

  @Override
  public String toString() {
    return "AssignmentChange["
        + fence
        + ", "
        + sequence
        + ", "
        + tasks
        + ", removed "
        + removedTasks
        + "]";
  }
}

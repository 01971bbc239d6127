package dev.waggle.protocol;

import dev.waggle.model.meta.Copies;
import dev.waggle.model.object.Config;
import dev.waggle.model.object.Secret;
import dev.waggle.protocol.logs.LogRules;
import java.util.List;
import java.util.Optional;

/**
 * All tasks that a node must run, with their secrets and configs. The agent stops and removes any
 * task that is not listed.
 *
 * @param sequence the message's number, consecutive within its session
 * @param logs empty from a leader before 0.6
 */
public record AssignmentSet(
    Fence fence,
    long sequence,
    List<AssignedTask> tasks,
    List<Secret> secrets,
    List<Config> configs,
    Optional<LogRules> logs) {
  public AssignmentSet {
    tasks = Copies.of(tasks);
    secrets = Copies.of(secrets);
    configs = Copies.of(configs);
  }

  @Override
  public String toString() {
    return "AssignmentSet[" + fence + ", " + sequence + ", " + tasks + "]";
  }
}

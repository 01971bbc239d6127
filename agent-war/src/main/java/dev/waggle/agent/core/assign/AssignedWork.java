package dev.waggle.agent.core.assign;

import dev.waggle.model.id.ConfigId;
import dev.waggle.model.id.SecretId;
import dev.waggle.model.id.TaskId;
import dev.waggle.model.object.Config;
import dev.waggle.model.object.Secret;
import dev.waggle.protocol.AssignedTask;
import dev.waggle.protocol.Fence;
import java.util.Collections;
import java.util.Map;
import java.util.Optional;
import java.util.OptionalLong;
import java.util.SortedMap;
import java.util.TreeMap;

/**
 * The tasks, secrets and configs that the managers have assigned to this node.
 *
 * @param highest the fence (epoch, term, index) of the newest message; lower ones are refused
 * @param sequence that message's number in its session; empty while the session has sent none
 * @param complete whether this process has received the full list of its tasks
 * @param secrets kept in memory only
 */
public record AssignedWork(
    Optional<Fence> highest,
    OptionalLong sequence,
    boolean complete,
    SortedMap<TaskId, AssignedTask> tasks,
    Map<SecretId, Secret> secrets,
    Map<ConfigId, Config> configs) {
  public AssignedWork {
    tasks = Collections.unmodifiableSortedMap(new TreeMap<>(tasks));
    secrets = Collections.unmodifiableSortedMap(new TreeMap<>(secrets));
    configs = Collections.unmodifiableSortedMap(new TreeMap<>(configs));
  }

  /** Returns the initial state of a process, from what the previous one has saved. */
  public static AssignedWork resumed(Optional<Fence> highest, Map<TaskId, AssignedTask> tasks) {
    return new AssignedWork(
        highest, OptionalLong.empty(), false, new TreeMap<>(tasks), Map.of(), Map.of());
  }

  /** Returns a copy without a sequence number: a new session starts with a complete set. */
  public AssignedWork inNewSession() {
    return new AssignedWork(highest, OptionalLong.empty(), complete, tasks, secrets, configs);
  }

  @Override
  public String toString() {
    return "AssignedWork[" + highest + ", " + sequence + ", " + tasks.keySet() + "]";
  }
}

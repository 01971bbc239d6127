package dev.waggle.agent.core.assign;

import dev.waggle.model.id.ConfigId;
import dev.waggle.model.id.SecretId;
import dev.waggle.model.id.TaskId;
import dev.waggle.model.object.Config;
import dev.waggle.model.object.Secret;
import dev.waggle.protocol.AssignedTask;
import dev.waggle.protocol.AssignmentChange;
import dev.waggle.protocol.AssignmentSet;
import dev.waggle.protocol.Fence;
import java.util.Collection;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.OptionalLong;
import java.util.SortedMap;
import java.util.SortedSet;
import java.util.TreeMap;
import java.util.TreeSet;

/** Applies assignment messages to {@link AssignedWork}. Pure. */
public final class AssignmentReducer {
  private AssignmentReducer() {}

  /** Applies a complete set. Tasks that it does not list are withdrawn. */
  public static AssignResult apply(AssignedWork work, AssignmentSet set) {
    if (!isAdmitted(work, set.fence())) {
      return new AssignResult.Refused(set.fence(), work.highest().orElseThrow());
    }
    SortedMap<TaskId, AssignedTask> tasks = new TreeMap<>();
    SortedSet<TaskId> changed = new TreeSet<>();
    put(set.tasks(), work.tasks(), tasks, changed);
    SortedSet<TaskId> withdrawn = new TreeSet<>(work.tasks().keySet());
    withdrawn.removeAll(tasks.keySet());
    AssignedWork next =
        new AssignedWork(
            Optional.of(set.fence()),
            OptionalLong.of(set.sequence()),
            true,
            tasks,
            secrets(Map.of(), set.secrets(), List.of()),
            configs(Map.of(), set.configs(), List.of()));
    return new AssignResult.Applied(next, changed, withdrawn);
  }

  /** Applies an incremental change, if it has the next sequence number. */
  public static AssignResult apply(AssignedWork work, AssignmentChange change) {
    if (!isAdmitted(work, change.fence())) {
      return new AssignResult.Refused(change.fence(), work.highest().orElseThrow());
    }
    if (work.sequence().isEmpty() || work.sequence().getAsLong() + 1 != change.sequence()) {
      return new AssignResult.Gap(work.sequence(), change.sequence());
    }
    SortedMap<TaskId, AssignedTask> tasks = new TreeMap<>(work.tasks());
    SortedSet<TaskId> changed = new TreeSet<>();
    put(change.tasks(), work.tasks(), tasks, changed);
    SortedSet<TaskId> withdrawn = new TreeSet<>(change.removedTasks());
    withdrawn.retainAll(work.tasks().keySet());
    tasks.keySet().removeAll(withdrawn);
    changed.removeAll(withdrawn);
    AssignedWork next =
        new AssignedWork(
            Optional.of(change.fence()),
            OptionalLong.of(change.sequence()),
            work.complete(),
            tasks,
            secrets(work.secrets(), change.secrets(), change.removedSecrets()),
            configs(work.configs(), change.configs(), change.removedConfigs()));
    return new AssignResult.Applied(next, changed, withdrawn);
  }

  /** Rejects deposed leaders: the fence must be of this swarm and not below the highest so far. */
  public static boolean isAdmitted(AssignedWork work, Fence incoming) {
    return isAdmitted(work.highest(), incoming);
  }

  public static boolean isAdmitted(Optional<Fence> highest, Fence incoming) {
    return highest
        .map(current -> current.swarm().equals(incoming.swarm()) && !incoming.isBelow(current))
        .orElse(true);
  }

  private static void put(
      Collection<AssignedTask> incoming,
      Map<TaskId, AssignedTask> current,
      Map<TaskId, AssignedTask> tasks,
      SortedSet<TaskId> changed) {
    for (AssignedTask task : incoming) {
      TaskId id = task.id();
      AssignedTask before = current.get(id);
      AssignedTask after = before == null ? task : unlessBackwards(before, task);
      tasks.put(id, after);
      if (!after.equals(before)) {
        changed.add(id);
      }
    }
  }

  /** Ignores an update that would move the task's desired state backwards. */
  private static AssignedTask unlessBackwards(AssignedTask current, AssignedTask incoming) {
    return incoming.desiredState().isBefore(current.desiredState()) ? current : incoming;
  }

  private static Map<SecretId, Secret> secrets(
      Map<SecretId, Secret> current, List<Secret> put, List<SecretId> removed) {
    Map<SecretId, Secret> secrets = new TreeMap<>(current);
    put.forEach(secret -> secrets.put(secret.id(), secret));
    secrets.keySet().removeAll(removed);
    return secrets;
  }

  private static Map<ConfigId, Config> configs(
      Map<ConfigId, Config> current, List<Config> put, List<ConfigId> removed) {
    Map<ConfigId, Config> configs = new TreeMap<>(current);
    put.forEach(config -> configs.put(config.id(), config));
    configs.keySet().removeAll(removed);
    return configs;
  }
}

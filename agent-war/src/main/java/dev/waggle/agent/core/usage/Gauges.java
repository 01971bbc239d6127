package dev.waggle.agent.core.usage;

import dev.waggle.model.id.TaskId;
import dev.waggle.model.task.ContainerStatus;
import dev.waggle.model.usage.DiskUse;
import java.util.Map;
import java.util.Optional;

/**
 * Where a runtime's counters are read. Any call may hang or throw. Only {@link #ask} is called
 * again before it has returned.
 */
public interface Gauges {
  /** Those of the running tasks that the kernel tells of, which is cheap. */
  Map<TaskId, Counters> read(Map<TaskId, ContainerStatus> running);

  /** The slow way, for a task that {@link #read} has left out. */
  Optional<Counters> ask(ContainerStatus container);

  /** Empty if tasks run on another machine than this process. */
  Optional<Counters> machine();

  Optional<DiskUse> disk();
}

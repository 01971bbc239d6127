package dev.waggle.agent.core.usage;

import dev.waggle.model.id.TaskId;
import dev.waggle.model.task.ContainerStatus;
import dev.waggle.model.usage.DiskUse;
import java.util.Map;
import java.util.Optional;

/**
 * Reads a runtime's usage counters. Any call may hang or throw. Only {@link #queryEngine} is called
 * concurrently.
 */
public interface Gauges {
  /** Reads counters cheaply from the kernel. Omits the tasks that it cannot see there. */
  Map<TaskId, Counters> read(Map<TaskId, ContainerStatus> running);

  /** Queries the engine, which is slow, for a task that {@link #read} has omitted. */
  Optional<Counters> queryEngine(ContainerStatus container);

  /** Empty if tasks run on another machine than this process. */
  Optional<Counters> machine();

  Optional<DiskUse> disk();
}

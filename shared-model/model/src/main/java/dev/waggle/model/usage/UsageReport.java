package dev.waggle.model.usage;

import dev.waggle.model.id.TaskId;
import java.time.Duration;
import java.util.Collections;
import java.util.LinkedHashMap;
import java.util.Map;
import java.util.Optional;

/**
 * One usage sample of a node. It is sent in a single heartbeat, and never enters the Raft log.
 *
 * @param machine the whole machine's usage, including processes outside the swarm
 * @param size the machine's capacity. The node may offer only a part of it
 * @param tasks the running tasks that could be measured
 */
public record UsageReport(Use machine, Use size, Optional<DiskUse> disk, Map<TaskId, Use> tasks) {
  public static final Duration PERIOD = Duration.ofSeconds(10);

  /** Keeps a heartbeat below the size limit of all manager versions. */
  public static final int MAX_TASKS = 1_500;

  public UsageReport {
    tasks = Collections.unmodifiableMap(new LinkedHashMap<>(tasks));
  }

  public UsageReport(Use machine, Optional<DiskUse> disk, Map<TaskId, Use> tasks) {
    this(machine, Use.UNKNOWN, disk, tasks);
  }

  public UsageReport withSize(Use capacity) {
    return new UsageReport(machine, capacity, disk, tasks);
  }
}

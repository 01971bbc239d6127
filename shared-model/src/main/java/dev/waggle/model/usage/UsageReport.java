package dev.waggle.model.usage;

import dev.waggle.model.id.TaskId;
import java.time.Duration;
import java.util.Collections;
import java.util.LinkedHashMap;
import java.util.Map;
import java.util.Optional;

/**
 * One sample of a node. A single heartbeat carries it, and it never enters the log.
 *
 * @param machine all of it, with what the swarm did not start
 * @param size of the machine. The node may offer only a share of it
 * @param tasks the running ones that could be measured
 */
public record UsageReport(Use machine, Use size, Optional<DiskUse> disk, Map<TaskId, Use> tasks) {
  public static final Duration PERIOD = Duration.ofSeconds(10);

  /** So that a heartbeat stays below the size that all managers take. */
  public static final int MOST_TASKS = 1_500;

  public UsageReport {
    tasks = Collections.unmodifiableMap(new LinkedHashMap<>(tasks));
  }

  public UsageReport(Use machine, Optional<DiskUse> disk, Map<TaskId, Use> tasks) {
    this(machine, Use.UNKNOWN, disk, tasks);
  }

  public UsageReport withSize(Use whole) {
    return new UsageReport(machine, whole, disk, tasks);
  }
}

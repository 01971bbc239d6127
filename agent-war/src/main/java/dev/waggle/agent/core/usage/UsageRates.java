package dev.waggle.agent.core.usage;

import dev.waggle.agent.core.task.LocalTask;
import dev.waggle.model.id.TaskId;
import dev.waggle.model.task.ContainerStatus;
import dev.waggle.model.task.TaskState;
import dev.waggle.model.usage.DiskUse;
import dev.waggle.model.usage.UsageReport;
import dev.waggle.model.usage.Use;
import java.util.Collection;
import java.util.HashMap;
import java.util.LinkedHashMap;
import java.util.Map;
import java.util.Optional;
import java.util.OptionalLong;
import java.util.Set;
import java.util.TreeMap;

/** Makes reports from successive readings. Confined to one thread. */
public final class UsageRates {
  /** Counters move in ticks, so a rate over a shorter interval is mostly noise. */
  private static final long SHORTEST_NANOS = 500_000_000;

  /** A rate over a longer interval would be stale. This one bridges two missed readings. */
  private static final long LONGEST_NANOS = 4 * UsageReport.PERIOD.toNanos();

  private final Map<TaskId, Counters> lastOfTask = new HashMap<>();
  private Optional<Counters> lastOfMachine = Optional.empty();

  /** The tasks to measure: no more than a heartbeat can carry. */
  public static Map<TaskId, ContainerStatus> running(Collection<LocalTask> tasks) {
    Map<TaskId, ContainerStatus> running = new LinkedHashMap<>();
    for (LocalTask task : tasks) {
      if (task.state() == TaskState.RUNNING && running.size() < UsageReport.MAX_TASKS) {
        task.status()
            .containerStatus()
            .filter(container -> !container.containerId().isEmpty())
            .ifPresent(container -> running.put(task.id(), container));
      }
    }
    return running;
  }

  /**
   * @param running the running tasks; the readings of all others are dropped
   * @param readings the counters that could be read this time
   */
  public UsageReport next(
      Optional<Counters> machine,
      Optional<DiskUse> disk,
      Set<TaskId> running,
      Map<TaskId, Counters> readings) {
    lastOfTask.keySet().retainAll(running);
    Map<TaskId, Use> tasks = new TreeMap<>();
    readings.forEach(
        (task, now) -> tasks.put(task, use(Optional.ofNullable(lastOfTask.put(task, now)), now)));
    tasks.values().removeIf(Use.UNKNOWN::equals);
    Use machineUse = machine.map(now -> use(lastOfMachine, now)).orElse(Use.UNKNOWN);
    lastOfMachine = machine.or(() -> lastOfMachine);
    return new UsageReport(machineUse, disk, tasks);
  }

  private static Use use(Optional<Counters> before, Counters now) {
    return new Use(
        before.map(then -> rate(then, now)).orElse(OptionalLong.empty()), now.memoryBytes());
  }

  private static OptionalLong rate(Counters then, Counters now) {
    if (then.cpuNanos().isEmpty() || now.cpuNanos().isEmpty()) {
      return OptionalLong.empty();
    }
    long used = now.cpuNanos().getAsLong() - then.cpuNanos().getAsLong();
    long elapsed = now.atNanos() - then.atNanos();
    return used < 0 || elapsed < SHORTEST_NANOS || elapsed > LONGEST_NANOS
        ? OptionalLong.empty()
        : OptionalLong.of(Math.round(1e9 * used / elapsed));
  }
}

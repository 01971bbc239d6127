package dev.waggle.agent.core.usage;

import java.util.Map;

/**
 * The processor time of a task's processes, as a counter that never goes back. A plain sum would:
 * the time of an ended process passes to its parent only if that waits for it.
 */
public final class FamilyTime {
  private Map<String, ProcessTime> last = Map.of();
  private long total;

  /** Time already counted for exited processes, which their parents have yet to show as reaped. */
  private long countedUnreaped;

  /**
   * The time of one process.
   *
   * @param reaped the time of its reaped children
   * @param orphan whether its parent is not a process of the task
   */
  public record ProcessTime(long own, long reaped, boolean orphan) {}

  /**
   * Updates and returns the counter.
   *
   * @param processes the running processes, by a key that is never reused
   */
  public long next(Map<String, ProcessTime> processes) {
    long reaped = 0;
    for (Map.Entry<String, ProcessTime> now : processes.entrySet()) {
      ProcessTime before = last.getOrDefault(now.getKey(), new ProcessTime(0, 0, false));
      total += Math.max(0, now.getValue().own() - before.own());
      reaped += now.getValue().reaped() - before.reaped();
    }
    long counted =
        last.entrySet().stream()
            .filter(old -> !processes.containsKey(old.getKey()) && !old.getValue().orphan())
            .mapToLong(old -> old.getValue().own() + old.getValue().reaped())
            .sum();
    long uncounted = Math.max(0, reaped - countedUnreaped) - counted;
    total += Math.max(0, uncounted);
    countedUnreaped = Math.max(0, -uncounted);
    last = Map.copyOf(processes);
    return total;
  }
}

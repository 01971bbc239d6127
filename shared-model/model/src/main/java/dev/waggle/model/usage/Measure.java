package dev.waggle.model.usage;

import dev.waggle.model.meta.Words;
import dev.waggle.model.spec.Resources;
import dev.waggle.model.spec.service.ResourceRequirements;
import dev.waggle.model.spec.service.TaskSpec;
import java.util.Locale;
import java.util.OptionalLong;

/** The two resources that are measured, reserved and limited. */
public enum Measure {
  CPU,
  MEMORY;

  /** The fraction of its limit above which a task is throttled or about to be killed. */
  public static final double NEAR_LIMIT = 0.9;

  public OptionalLong of(Use use) {
    return this == CPU ? use.nanoCpus() : use.memoryBytes();
  }

  public long of(Resources resources) {
    return this == CPU ? resources.nanoCpusOrZero() : resources.memoryBytesOrZero();
  }

  /** The task's reservation, or 0 if it has none. */
  public long reservation(TaskSpec task) {
    return of(task.reservations());
  }

  /** The task's limit, or 0 if it has none. */
  public long limit(TaskSpec task) {
    return task.resources()
        .flatMap(ResourceRequirements::limits)
        .flatMap(limit -> this == CPU ? limit.nanoCpus() : limit.memoryBytes())
        .orElse(0L);
  }

  /** The base of percentages: the task's reservation, else its limit, else 0. */
  public long base(TaskSpec task) {
    return reservation(task) > 0 ? reservation(task) : limit(task);
  }

  /** The name in CLI options, as in {@code --limit-cpu}. */
  public String word() {
    return name().toLowerCase(Locale.ROOT);
  }

  /** "0.25 CPU", "64 MB". */
  public String text(long amount) {
    return this == CPU ? Words.cpus(amount) + " CPU" : Words.bytes(amount);
  }
}

package dev.waggle.agent.app;

import dev.waggle.agent.core.usage.Counters;
import dev.waggle.agent.core.usage.Gauges;
import dev.waggle.model.id.TaskId;
import dev.waggle.model.task.ContainerStatus;
import dev.waggle.model.usage.DiskUse;
import java.util.Map;
import java.util.Optional;
import java.util.OptionalLong;
import java.util.stream.Collectors;

/** Fake gauges. The memory value shows whether the kernel was read or the engine was asked. */
class FakeGauges implements Gauges {
  static final long READ = 1;
  static final long ASKED = 2;

  @Override
  public Map<TaskId, Counters> read(Map<TaskId, ContainerStatus> running) {
    return running.entrySet().stream()
        .filter(task -> task.getValue().pid() > 0)
        .collect(Collectors.toMap(Map.Entry::getKey, _ -> holding(READ)));
  }

  @Override
  public Optional<Counters> queryEngine(ContainerStatus container) {
    return Optional.of(holding(ASKED));
  }

  @Override
  public Optional<Counters> machine() {
    return Optional.of(holding(READ));
  }

  @Override
  public Optional<DiskUse> disk() {
    return Optional.of(new DiskUse(1, 2));
  }

  private static Counters holding(long bytes) {
    return new Counters(0, OptionalLong.empty(), OptionalLong.of(bytes));
  }
}

package dev.waggle.fleet;

import dev.waggle.model.id.TaskId;
import dev.waggle.model.task.ContainerStatus;
import dev.waggle.model.task.TaskState;
import dev.waggle.model.task.TaskStatus;
import dev.waggle.model.usage.DiskUse;
import dev.waggle.model.usage.UsageReport;
import dev.waggle.model.usage.Use;
import dev.waggle.protocol.AssignedTask;
import dev.waggle.protocol.TaskStatusUpdate;
import java.time.Instant;
import java.util.Collection;
import java.util.HashMap;
import java.util.HashSet;
import java.util.HexFormat;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.ThreadLocalRandom;

/**
 * The tasks of a fake node. A task runs as soon as the node's table has its row, and stops as soon
 * as it is drained. The states between are not reported.
 */
final class PlayedTasks {
  private final Tally tally;
  private final Map<TaskId, TaskState> desired = new HashMap<>();
  private final Map<TaskId, TaskStatus> statuses = new HashMap<>();
  private final Map<TaskId, TaskStatus> unreported = new HashMap<>();
  private final Set<TaskId> underWay = new HashSet<>();
  private final Set<String> drained = new HashSet<>();
  private long running;

  PlayedTasks(Tally tally) {
    this.tally = tally;
  }

  /** Replaces all assignments of the node. */
  void complete(List<AssignedTask> tasks) {
    Set<TaskId> withdrawn = new HashSet<>(desired.keySet());
    tasks.forEach(task -> withdrawn.remove(task.id()));
    changed(tasks, withdrawn);
  }

  void changed(List<AssignedTask> tasks, Collection<TaskId> removed) {
    for (AssignedTask task : tasks) {
      if (desired.put(task.id(), task.desiredState()) == null) {
        tally.assigned++;
      }
      underWay.add(task.id());
    }
    for (TaskId task : removed) {
      stop(task);
      desired.remove(task);
      statuses.remove(task);
      unreported.remove(task);
      underWay.remove(task);
      drained.remove(task.value());
    }
  }

  void drained(String member) {
    drained.add(member);
  }

  void step(PlayedTable table) {
    underWay.removeIf(task -> step(task, desired.getOrDefault(task, TaskState.REMOVE), table));
  }

  /** Advances the task and returns whether it has reached its desired state. */
  private boolean step(TaskId task, TaskState wanted, PlayedTable table) {
    if (wanted.isAfter(TaskState.COMPLETE)) {
      if (runs(task) && table.has(task.value()) && !drained.contains(task.value())) {
        return false;
      }
      stop(task);
      observe(task, TaskStatus.of(Instant.now(), TaskState.SHUTDOWN, "shutdown"));
    } else if (wanted == TaskState.READY) {
      observe(task, TaskStatus.of(Instant.now(), TaskState.READY, "prepared"));
    } else if (!runs(task)
        && Optional.ofNullable(statuses.get(task))
            .filter(last -> last.state().isTerminal())
            .isEmpty()) {
      if (!table.has(task.value())) {
        return false;
      }
      running++;
      byte[] container = new byte[32];
      ThreadLocalRandom.current().nextBytes(container);
      observe(
          task,
          TaskStatus.of(Instant.now(), TaskState.RUNNING, "started")
              .withContainerStatus(new ContainerStatus(HexFormat.of().formatHex(container), 7, 0)));
    }
    return true;
  }

  /** Fails the task as if its container had exited with 1. */
  void fail(TaskId task) {
    if (runs(task)) {
      running--;
      observe(
          task,
          TaskStatus.of(Instant.now(), TaskState.FAILED, "started")
              .withErr("task: non-zero exit (1)"));
    }
  }

  private void stop(TaskId task) {
    if (runs(task)) {
      running--;
      tally.stopped++;
    }
  }

  private boolean runs(TaskId task) {
    TaskStatus status = statuses.get(task);
    return status != null && status.state() == TaskState.RUNNING;
  }

  private void observe(TaskId task, TaskStatus status) {
    TaskStatus known = statuses.get(task);
    if (known == null || status.state().isAfter(known.state())) {
      statuses.put(task, status);
      unreported.put(task, status);
    }
  }

  long running() {
    return running;
  }

  /** Each running task uses 5 to 15 % of a processor, and 50 to 150 MB. */
  UsageReport sample() {
    ThreadLocalRandom random = ThreadLocalRandom.current();
    Map<TaskId, Use> uses = new HashMap<>();
    statuses.keySet().stream()
        .filter(this::runs)
        .forEach(task ->
            uses.put(
                task,
                Use.of(
                    random.nextLong(50_000_000, 150_000_000),
                    random.nextLong(50 << 20, 150 << 20))));
    return new UsageReport(
        Use.of((running + 1) * 100_000_000, (running + 10) * (100 << 20)),
        Use.of(16_000_000_000L, 64L << 30),
        Optional.of(new DiskUse(40L << 30, 200L << 30)),
        uses);
  }

  boolean hasNews() {
    return !unreported.isEmpty();
  }

  List<TaskStatusUpdate> report(boolean all) {
    return (all ? statuses : unreported)
        .entrySet().stream()
            .map(one -> new TaskStatusUpdate(one.getKey(), one.getValue()))
            .toList();
  }

  void acknowledged(List<TaskStatusUpdate> updates) {
    for (TaskStatusUpdate update : updates) {
      if (unreported.remove(update.taskId(), update.status())
          && update.status().state() == TaskState.RUNNING) {
        tally.started++;
      }
    }
  }
}

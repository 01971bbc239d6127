package dev.waggle.agent.core.task;

import dev.waggle.model.id.TaskId;
import dev.waggle.model.site.Site;
import dev.waggle.model.spec.network.PortProtocol;
import dev.waggle.model.spec.service.ServiceMode;
import dev.waggle.model.spec.service.ServiceSpec;
import dev.waggle.model.spec.service.TaskSpec;
import dev.waggle.model.task.Listener;
import dev.waggle.model.task.TaskState;
import dev.waggle.model.task.TaskStatus;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;

/**
 * Decides when to read the listeners of running tasks, and which readings to report. It reads only
 * the tasks that were created with a checked site or a published TCP port. Confined to the thread
 * of its owner.
 */
public final class ListenerWatch {
  /** A program opens its ports one by one, and a deploy waits for them. */
  static final long QUICK_MILLIS = 1_000;

  static final long QUICK_FOR_MILLIS = 60_000;
  static final long SLOW_MILLIS = 10_000;

  /** Each change is a log entry. Ports that keep changing, as with FTP, are no longer reported. */
  static final int MAX_CHANGES = 20;

  private static final long NEVER = Long.MAX_VALUE;

  /** Reads the listeners of a task's container. Returns empty if this node cannot tell. */
  public interface Reader {
    Optional<List<Listener>> read(LocalTask task);
  }

  private record Schedule(long dueMillis, long changedMillis, int changes) {}

  private final Map<TaskId, Schedule> schedules = new HashMap<>();
  private final Reader reader;

  public ListenerWatch(Reader reader) {
    this.reader = reader;
  }

  /** Forgets all other tasks. */
  public void retain(Set<TaskId> tasks) {
    schedules.keySet().retainAll(tasks);
  }

  /** Reads the task's listeners if that is due. Returns its new status if they have changed. */
  public Optional<TaskStatus> poll(LocalTask task, long now) {
    if (task.state() != TaskState.RUNNING || task.mustStop()) {
      return Optional.empty();
    }
    Schedule last =
        schedules.computeIfAbsent(
            task.id(), _ -> new Schedule(isChecked(task) ? now : NEVER, now, 0));
    if (now < last.dueMillis()) {
      return Optional.empty();
    }
    if (last.changes() >= MAX_CHANGES) {
      schedules.put(task.id(), new Schedule(NEVER, now, last.changes()));
      return Optional.of(task.status().withListeners(Optional.empty()));
    }
    TaskStatus status =
        task.status()
            .withListeners(reader.read(task).filter(all -> all.size() <= Listener.MAX_PER_TASK));
    if (!status.equals(task.status())) {
      schedules.put(task.id(), new Schedule(now + QUICK_MILLIS, now, last.changes() + 1));
      return Optional.of(status);
    }
    long pause = now - last.changedMillis() < QUICK_FOR_MILLIS ? QUICK_MILLIS : SLOW_MILLIS;
    schedules.put(task.id(), new Schedule(now + pause, last.changedMillis(), last.changes()));
    return Optional.empty();
  }

  /** Only the managers know the proxy's entry points, so a router on any of them counts. */
  private static boolean isChecked(LocalTask task) {
    ServiceSpec labelled =
        ServiceSpec.of("", TaskSpec.EMPTY, ServiceMode.Replicated.ONE)
            .withLabels(task.assigned().serviceLabels());
    return task.assigned().task().jobIteration().isEmpty()
        && (Site.of(labelled, _ -> true).stream().anyMatch(Site::checked)
            || task.assigned().ports().stream()
                .anyMatch(port -> port.protocolOrDefault() == PortProtocol.TCP));
  }
}

package dev.waggle.cli.volume;

import dev.waggle.cli.command.Connection;
import dev.waggle.cli.command.Failure;
import dev.waggle.cli.command.Lifetime;
import dev.waggle.cli.command.Terminal;
import dev.waggle.json.EngineJson;
import dev.waggle.model.meta.Words;
import dev.waggle.model.spec.service.ServiceSpec;
import dev.waggle.model.stack.Rollout;
import dev.waggle.model.task.TaskState;
import java.net.URLEncoder;
import java.nio.charset.StandardCharsets;
import java.time.Duration;
import java.util.HashMap;
import java.util.HashSet;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.locks.LockSupport;

/**
 * Judges the services after a move as a deploy does: their tasks must outlast the monitor period,
 * and a slot may fail only twice.
 */
final class StartWatch {
  private static final Duration POLL_TIMEOUT = Duration.ofSeconds(10);
  private static final Duration POLL_PAUSE = Duration.ofMillis(500);

  // The exit statuses of a deploy.
  private static final int FAILED = 3;
  private static final int NOT_STARTED = 4;

  private record Counts(long runningTasks, long desiredTasks) {}

  private record Listed(ServiceSpec spec, Counts serviceStatus) {}

  private record Status(TaskState state, Optional<String> err) {}

  private record Task(String id, long slot, TaskState desiredState, Status status) {}

  private final Connection connection;
  private final Duration timeout;
  private final Set<String> seenEnds = new HashSet<>();
  private final Map<Long, Integer> failuresBySlot = new HashMap<>();
  private Optional<Long> runsSince = Optional.empty();
  private boolean isFirstLook = true;

  private StartWatch(Connection connection, Duration timeout) {
    this.connection = connection;
    this.timeout = timeout;
  }

  static void await(Connection connection, List<String> services, String timeout, Terminal out) {
    Duration limit = Lifetime.parse(timeout);
    long deadline = System.nanoTime() + limit.toNanos();
    Map<String, StartWatch> waiting = new LinkedHashMap<>();
    services.forEach(name -> waiting.put(name, new StartWatch(connection, limit)));
    while (!waiting.isEmpty()) {
      for (Listed service : list(connection, "/services?status=true", Listed.class)) {
        String name = service.spec().nameOrEmpty();
        StartWatch watch = waiting.get(name);
        if (watch != null && watch.isSteady(service)) {
          waiting.remove(name);
          out.print("  " + name + (watch.runsSince.isPresent() ? " is running" : " has completed"));
        }
      }
      // A task that started in time is watched to the end, but not one that cannot be seen.
      long late = System.nanoTime() - deadline;
      List<String> down =
          waiting.entrySet().stream()
              .filter(one -> late > (one.getValue().runsSince.isEmpty() ? 0 : 2 * limit.toNanos()))
              .map(Map.Entry::getKey)
              .toList();
      if (!down.isEmpty()) {
        throw new Failure(
            NOT_STARTED,
            "the data has moved, but %s did not start within %s: see \"waggle explain %s\""
                .formatted(Words.names(down), timeout, down.getFirst()));
      }
      LockSupport.parkNanos(waiting.isEmpty() ? 0 : POLL_PAUSE.toNanos());
    }
  }

  private boolean isSteady(Listed service) {
    String name = service.spec().nameOrEmpty();
    String filters = URLEncoder.encode("{\"service\":[\"" + name + "\"]}", StandardCharsets.UTF_8);
    List<Task> tasks = list(connection, "/tasks?filters=" + filters, Task.class);
    if (tasks.isEmpty()) {
      return false;
    }
    boolean restarts = tasks.stream().anyMatch(t -> !t.desiredState().isAfter(TaskState.RUNNING));
    for (Task task : tasks) {
      boolean hasEnded =
          Set.of(TaskState.COMPLETE, TaskState.FAILED, TaskState.REJECTED)
              .contains(task.status().state());
      if (hasEnded && seenEnds.add(task.id()) && !isFirstLook) {
        runsSince = Optional.empty();
        if (task.status().state() == TaskState.COMPLETE && !restarts) {
          return true;
        }
        if (failuresBySlot.merge(task.slot(), 1, Integer::sum) >= Rollout.ATTEMPTS || !restarts) {
          throw new Failure(
              FAILED,
              "the data has moved, but %1$s fails (%2$s): see \"docker service logs %1$s\""
                  .formatted(name, task.status().err().orElse("it exited with 0")));
        }
      }
    }
    isFirstLook = false;
    Counts counts = service.serviceStatus();
    boolean runs = counts.runningTasks() >= Math.max(1, counts.desiredTasks());
    long now = System.nanoTime();
    runsSince = runs ? Optional.of(runsSince.orElse(now)) : Optional.empty();
    long monitor = service.spec().updateOrDefault().monitorOrDefault().toNanos();
    return runs && now - runsSince.orElseThrow() >= Math.min(monitor, timeout.toNanos());
  }

  private static <T> List<T> list(Connection connection, String path, Class<T> type) {
    return connection
        .tryGet(path, POLL_TIMEOUT)
        .map(json -> EngineJson.api().listFromJson(json, type))
        .orElse(List.of());
  }
}

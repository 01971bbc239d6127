package dev.waggle.manager.core.reading.forecast;

import dev.waggle.manager.core.deciders.update.EarlyCheckRule;
import dev.waggle.manager.core.state.ClusterState;
import dev.waggle.model.object.Service;
import dev.waggle.model.object.Task;
import dev.waggle.model.object.service.MonitorPeriod;
import dev.waggle.model.spec.container.Healthcheck;
import dev.waggle.model.task.TaskState;
import dev.waggle.protocol.EarlyChecks;
import java.time.Duration;
import java.util.Comparator;
import java.util.List;
import java.util.Optional;

/**
 * How long a forecast expects a service's tasks to start, in milliseconds.
 *
 * @param usual the service's last real start
 * @param first that of an update's first task, which must pass a regular health check
 */
record StartTimes(long usual, long first) {

  /** Reads the tasks of {@code real}, the state before the forecast. */
  static StartTimes of(ClusterState real, Service service) {
    List<Task.Bookkeeping> started =
        real.streamTasksOf(service.id())
            .filter(task ->
                task.state() == TaskState.RUNNING
                    || task.bookkeeping().startedAtMillis().isPresent())
            .map(Task::bookkeeping)
            .toList();
    long usual =
        started.stream()
            .max(Comparator.comparingLong(Task.Bookkeeping::runningSinceMillis))
            .map(StartTimes::startup)
            .orElse(Task.Bookkeeping.QUICK_START_MILLIS);
    // Only the nodes know an image's own check, but the last update shows how long it takes.
    long first =
        service
            .spec()
            .taskTemplateOrEmpty()
            .containerOrEmpty()
            .healthcheck()
            .map(StartTimes::firstCheck)
            .orElseGet(() -> firstOfLastUpdate(started));
    return new StartTimes(usual, Math.max(usual, first));
  }

  private static long startup(Task.Bookkeeping task) {
    return inWholeSeconds(task.startupMillis().orElse(Task.Bookkeeping.QUICK_START_MILLIS));
  }

  private static long inWholeSeconds(long millis) {
    return Math.round(millis / 1_000.0) * 1_000;
  }

  private static long firstCheck(Healthcheck check) {
    boolean isQuick = check.isDisabled() || !check.startPeriod().orElse(Duration.ZERO).isZero();
    return isQuick ? 0 : inWholeSeconds(check.intervalOrDefault().toMillis());
  }

  private static long firstOfLastUpdate(List<Task.Bookkeeping> started) {
    long run =
        started.stream()
            .flatMap(task -> task.monitorPeriod().stream())
            .mapToLong(MonitorPeriod::run)
            .max()
            .orElse(0);
    return started.stream()
        .flatMapToLong(task ->
            task.monitorPeriod().filter(monitorPeriod -> monitorPeriod.run() == run).stream()
                .flatMapToLong(monitorPeriod -> monitorPeriod.ranAtMillis().stream())
                .map(confirmed ->
                    startup(task) + inWholeSeconds(confirmed - task.runningSinceMillis())))
        .max()
        .orElse(0);
  }

  long forTask(ClusterState state, Task task, EarlyCheckRule earlyCheckRule) {
    return first == usual
            || earlyCheckRule.earlyChecks(state, task).equals(Optional.of(EarlyChecks.TRUSTED))
        ? usual
        : first;
  }
}

package dev.waggle.manager.core.deciders.update;

import dev.waggle.manager.core.deciders.orchestrator.TaskStaleness;
import dev.waggle.manager.core.deciders.restart.CrashLoop;
import dev.waggle.manager.core.deciders.restart.RestartRule;
import dev.waggle.manager.core.state.ClusterState;
import dev.waggle.manager.core.state.data.TaskData;
import dev.waggle.manager.core.state.slot.DesiredState;
import dev.waggle.model.id.ServiceId;
import dev.waggle.model.object.Service;
import dev.waggle.model.object.Task;
import dev.waggle.model.object.service.MonitorPeriod;
import dev.waggle.model.object.service.UpdateRun;
import dev.waggle.model.spec.container.Healthcheck;
import dev.waggle.model.spec.service.UpdateConfig;
import dev.waggle.model.task.TaskState;
import dev.waggle.protocol.EarlyChecks;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.function.Predicate;

/**
 * Decides which tasks get early health checks. An update's spec is <em>proven</em> once one of its
 * tasks has passed a regular check and has lasted. Until then an early pass must not stop an old
 * task. Not thread-safe.
 */
public final class EarlyCheckRule {
  /**
   * The log index that the cached answers are for. Each takes a pass over all tasks of a service.
   */
  private long cachedIndex;

  private final Map<ServiceId, Boolean> proven = new HashMap<>();

  /** The names of all dependencies, and whether a held service depends on each. */
  private Optional<Map<String, Boolean>> dependencies = Optional.empty();

  /** Returns the checks for the container that the task has yet to get; empty for regular ones. */
  public Optional<EarlyChecks> earlyChecks(ClusterState state, Task task) {
    if (state.appliedIndex() != cachedIndex) {
      cachedIndex = state.appliedIndex();
      proven.clear();
      dependencies = Optional.empty();
    }
    return task.state().isBefore(TaskState.READY)
        ? task.serviceId()
            .flatMap(state.services()::get)
            .flatMap(service -> earlyChecks(state, service, task))
        : Optional.empty();
  }

  private Optional<EarlyChecks> earlyChecks(ClusterState state, Service service, Task task) {
    boolean monitored = task.bookkeeping().monitorPeriod().isPresent();
    if (service.spec().isJob() || TaskStaleness.isDirty(state, service, task)) {
      // A superseded release may never have worked, and must not pass for the healthy one.
      boolean unproven =
          service
              .lastGood()
              .filter(good -> good.specVersion() < task.bookkeeping().specVersion())
              .isPresent();
      return monitored || unproven ? Optional.empty() : Optional.of(EarlyChecks.TRUSTED);
    }
    if (startsBesideOldTask(state, service, task)) {
      // The old task serves, so waiting costs nothing. An unmonitored task here follows a failure.
      return monitored && isProven(state, service)
          ? Optional.of(EarlyChecks.TRUSTED)
          : Optional.empty();
    }
    // The last good release stays known if a failed update was continued to its end.
    boolean isNew =
        service.hasUnfinishedUpdate()
            || service.lastGood().isPresent()
            || isAwaited(state, service, task);
    return Optional.of(
        isNew && !isProven(state, service) ? EarlyChecks.PROVISIONAL : EarlyChecks.TRUSTED);
  }

  private static boolean startsBesideOldTask(ClusterState state, Service service, Task task) {
    List<Task> nearby =
        service.spec().isGlobal()
            ? task.nodeId().map(state::tasksOn).orElse(List.of())
            : state.tasksIn(service.id(), task.slot());
    return nearby.stream()
        .filter(other -> other.serviceId().equals(task.serviceId()) && DesiredState.isWanted(other))
        .anyMatch(other -> TaskStaleness.isDirty(state, service, other));
  }

  /**
   * Whether a dependant must not start on an early pass. A database that starts empty runs its init
   * scripts on a temporary server, which may pass the check.
   */
  private boolean isAwaited(ClusterState state, Service service, Task task) {
    dependencies = dependencies.or(() -> Optional.of(dependenciesOf(state)));
    Boolean holds = dependencies.orElseThrow().get(service.name());
    return holds != null
        && (holds
            || new TaskData(state, task)
                .guard()
                .filter(data -> !data.expected().containsAll(data.pinned()))
                .isPresent());
  }

  private static Map<String, Boolean> dependenciesOf(ClusterState state) {
    Map<String, Boolean> held = new HashMap<>();
    for (Service other : state.servicesWithPolicies()) {
      other
          .policies()
          .dependsOn()
          .forEach(name -> held.merge(name, other.hold().isPresent(), Boolean::logicalOr));
    }
    return held;
  }

  private boolean isProven(ClusterState state, Service service) {
    return proven.computeIfAbsent(service.id(), _ -> hasProof(state, service));
  }

  /** During a run, earlier tasks prove nothing: they started with other data, or elsewhere. */
  private static boolean hasProof(ClusterState state, Service service) {
    UpdateRun run = service.bookkeeping().updateRun().orElse(null);
    if (run == null) {
      return anyOfSpec(state, service, task -> isHealthy(state, task));
    }
    return state
            .streamTasksOf(service.id())
            .anyMatch(task ->
                MonitoredTasks.isIn(run, task)
                    && isHealthy(state, task)
                    && hasLasted(state, service, task))
        || (service.isRollingBack()
            && state
                .streamTasksOf(service.id())
                .noneMatch(task -> isAtStake(state, service, run, task))
            && anyOfSpec(state, service, EarlyCheckRule::hasRun)
            && !anyOfSpec(state, service, RestartRule::hasEndedByItself));
  }

  private static boolean isHealthy(ClusterState state, Task task) {
    return task.status().isConfirmedRunning() && CrashLoop.of(state, task).isEmpty();
  }

  /** Whether the task has lasted one interval, and a monitor period that is above the default. */
  private static boolean hasLasted(ClusterState state, Service service, Task task) {
    long now = state.clusterMillis();
    long monitor = UpdateRules.of(service).monitorMillis();
    long ranAt = task.bookkeeping().monitorPeriod().orElseThrow().ranAtMillis().orElse(now);
    // The leader hears of a start a little late, which must not cost another interval.
    return now - containerStartMillis(task) >= intervalMillis(service) * 9 / 10
        && (monitor <= UpdateConfig.DEFAULT_MONITOR.toMillis() || now - ranAt >= monitor);
  }

  static long containerStartMillis(Task task) {
    return task.bookkeeping().runningSinceMillis()
        - task.bookkeeping().startupMillis().orElse(Task.Bookkeeping.QUICK_START_MILLIS);
  }

  /** Only the nodes know an image's own interval, so the default stands in for it. */
  static long intervalMillis(Service service) {
    return service
        .spec()
        .taskTemplateOrEmpty()
        .containerOrEmpty()
        .healthcheck()
        .map(Healthcheck::intervalOrDefault)
        .orElse(Healthcheck.DEFAULT_INTERVAL)
        .toMillis();
  }

  /** Whether the task is a healthy one that the run will stop, or has stopped. */
  private static boolean isAtStake(ClusterState state, Service service, UpdateRun run, Task task) {
    boolean healthy =
        DesiredState.isWanted(task)
            ? isHealthy(state, task)
            : task.bookkeeping().desiredShutdownAtMillis().orElse(0)
                    >= run.begunAtMillis().orElse(0)
                && (task.status().isConfirmedRunning() || hasRun(task))
                && !RestartRule.hasEndedByItself(task);
    return healthy && TaskStaleness.isDirty(state, service, task);
  }

  private static boolean hasRun(Task task) {
    return task.bookkeeping().startedAtMillis().isPresent()
        && task.bookkeeping().monitorPeriod().filter(MonitorPeriod::isPending).isEmpty();
  }

  /** Compares each spec version only once, because a service may have thousands of tasks. */
  private static boolean anyOfSpec(ClusterState state, Service service, Predicate<Task> test) {
    Map<Long, Boolean> same = new HashMap<>();
    return state
        .streamTasksOf(service.id())
        .filter(task ->
            same.computeIfAbsent(
                task.bookkeeping().specVersion(),
                _ -> TaskStaleness.isSameButForPlacement(state, service, task)))
        .anyMatch(test);
  }

  /** Says so if the service's update waits for the proof. */
  public static Optional<String> waitReason(ClusterState state, Service service) {
    List<Task> undecided = MonitoredTasks.undecided(state, service);
    if (undecided.stream().anyMatch(task -> task.status().isProvisional())) {
      return Optional.of("waits for the first new task to pass a regular health check");
    }
    return undecided.stream().anyMatch(task -> task.state() == TaskState.STARTING)
            && !anyOfSpec(state, service, task -> isHealthy(state, task))
        ? Optional.of("waits for the first new task to start and pass any health check")
        : Optional.empty();
  }
}

package dev.waggle.manager.core.deciders.policy;

import dev.waggle.manager.core.deciders.restart.RestartRule;
import dev.waggle.manager.core.state.ClusterState;
import dev.waggle.manager.core.state.slot.DesiredState;
import dev.waggle.manager.core.state.slot.NodeConditions;
import dev.waggle.model.id.NodeId;
import dev.waggle.model.object.Service;
import dev.waggle.model.object.Task;
import dev.waggle.model.spec.service.TaskSpec;
import dev.waggle.model.task.Reprieve.Loss;
import dev.waggle.model.task.Reprieve.Outage;
import dev.waggle.model.task.TaskState;
import java.util.ArrayDeque;
import java.util.Comparator;
import java.util.Deque;
import java.util.HashMap;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.OptionalLong;
import java.util.function.Predicate;
import java.util.stream.LongStream;

/** What may make a service unhealthy: the state of all that it depends on, transitively. */
final class DependencyHealth {
  private final ClusterState state;
  private final Predicate<NodeId> takesTasks;
  private final List<Service> services;
  private final List<Service> unready;
  private final Optional<Outage> lastReturn;
  private final Optional<Loss> lastLoss;
  private final Map<TaskSpec, Long> healthySince = new HashMap<>();

  DependencyHealth(ClusterState state, Predicate<NodeId> takesTasks, Service of, long now) {
    this.state = state;
    this.takesTasks = takesTasks;
    services = behind(state, of);
    unready = services.stream().filter(this::isUnready).toList();
    lastReturn =
        services.stream()
            .flatMap(service ->
                state
                    .streamTasksOf(service.id())
                    .filter(task -> serves(task) || DesiredState.isJobDone(task))
                    .map(task -> OptionalLong.of(task.bookkeeping().statusAppliedAtMillis()))
                    .map(millis -> new Outage(service.name(), millis)))
            .max(Comparator.comparingLong(outage -> outage.endedMillis().orElse(0)));
    lastLoss =
        services.stream()
            .filter(service -> !service.spec().isJob())
            .flatMap(service ->
                state
                    .streamTasksOf(service.id())
                    .flatMapToLong(task -> lostAt(task, now))
                    .mapToObj(millis -> new Loss(service.name(), millis)))
            .max(Comparator.comparingLong(Loss::millis));
    state
        .streamTasksOf(of.id())
        .filter(task -> serves(task) && task.status().isConfirmedRunning())
        .forEach(task ->
            healthySince.merge(
                state.templateOf(task), task.bookkeeping().statusAppliedAtMillis(), Math::min));
  }

  private static List<Service> behind(ClusterState state, Service of) {
    Map<String, Service> found = new LinkedHashMap<>();
    Deque<String> next = new ArrayDeque<>(of.policies().dependsOn());
    while (!next.isEmpty()) {
      state
          .serviceNamed(next.remove())
          .filter(other -> !other.id().equals(of.id()))
          .filter(other -> found.putIfAbsent(other.name(), other) == null)
          .ifPresent(other -> next.addAll(other.policies().dependsOn()));
    }
    return List.copyOf(found.values());
  }

  /**
   * The deepest is the likeliest cause. Later runs of a cron job are none, and would keep a hung
   * task for ever.
   */
  Optional<String> unready(long sinceMillis) {
    return unready.stream()
        .filter(service ->
            service.cron().isEmpty()
                || state
                    .streamTasksOf(service.id())
                    .anyMatch(task ->
                        serves(task) && task.bookkeeping().runningSinceMillis() <= sinceMillis))
        .map(Service::name)
        .reduce((_, b) -> b);
  }

  /** When a dependency's task last became healthy, or its job ended. */
  Optional<Outage> lastReturn() {
    return lastReturn;
  }

  Optional<Loss> lastLoss() {
    return lastLoss;
  }

  /** Since when a replica of the task's release is healthy. Another release may check less. */
  OptionalLong siblingHealthySince(Task task) {
    Long millis = healthySince.get(state.templateOf(task));
    return millis == null ? OptionalLong.empty() : OptionalLong.of(millis);
  }

  /** How long their own checks take to fail; empty without dependencies. */
  OptionalLong noticeMillis() {
    return services.stream()
        .mapToLong(service ->
            service.spec().isJob()
                ? 0
                : service.spec().taskTemplateOrEmpty().containerOrEmpty().healthcheck().stream()
                    .mapToLong(check ->
                        check.intervalOrDefault().toMillis() * (check.retriesOrDefault() + 1))
                    .sum())
        .max();
  }

  /** A running migration may lock tables. One that has failed harms no running task. */
  private boolean isUnready(Service service) {
    List<Task> tasks = state.tasksOf(service.id());
    if (service.spec().isJob()) {
      return tasks.stream().anyMatch(this::serves);
    }
    boolean isOneShot =
        tasks.stream().noneMatch(task -> DesiredState.isWanted(task) && !task.state().isTerminal())
            && tasks.stream().anyMatch(task -> RestartRule.hasCompletedAsIntended(state, task));
    return !isOneShot && tasks.stream().noneMatch(this::serves);
  }

  private boolean serves(Task task) {
    return DesiredState.isWanted(task)
        && task.status().isServing()
        && !task.status().isPaused()
        && task.nodeId()
            .filter(takesTasks)
            .flatMap(state.nodes()::get)
            .filter(node -> !NodeConditions.isSuspect(node))
            .isPresent();
  }

  private LongStream lostAt(Task task, long now) {
    Task.Bookkeeping times = task.bookkeeping();
    boolean hasRun = task.state() == TaskState.RUNNING || times.startedAtMillis().isPresent();
    if (!hasRun || serves(task)) {
      return LongStream.empty();
    }
    if (!DesiredState.isWanted(task)) {
      return times.desiredShutdownAtMillis().stream();
    }
    // Nothing tells when its node fell silent.
    boolean isSilent = task.status().isServing() && !task.status().isPaused();
    return LongStream.of(isSilent ? now : times.statusAppliedAtMillis());
  }
}

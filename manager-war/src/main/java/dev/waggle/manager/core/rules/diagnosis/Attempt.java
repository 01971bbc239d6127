package dev.waggle.manager.core.rules.diagnosis;

import dev.waggle.manager.core.deciders.restart.CrashLoop;
import dev.waggle.manager.core.deciders.restart.RestartRule;
import dev.waggle.manager.core.deciders.schedule.Scheduler;
import dev.waggle.manager.core.rules.text.Texts;
import dev.waggle.manager.core.state.ClusterState;
import dev.waggle.manager.core.state.slot.DesiredState;
import dev.waggle.manager.core.state.slot.NodeConditions;
import dev.waggle.model.meta.FrozenText;
import dev.waggle.model.object.Service;
import dev.waggle.model.object.Task;
import dev.waggle.model.object.service.TaskMove;
import dev.waggle.model.task.Failures;
import dev.waggle.model.task.Reprieve;
import dev.waggle.model.task.TaskState;
import java.time.Instant;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.Optional;
import java.util.function.BooleanSupplier;
import java.util.stream.Stream;

/**
 * A task, classified for display in the context of its slot.
 *
 * @param earlier the slot's earlier tasks, newest first
 * @param crashLoop present while its slot keeps failing, also if it runs at the moment
 */
public record Attempt(Task task, Phase phase, List<Task> earlier, Optional<Failures> crashLoop) {
  /** The task's situation, simplified for users. */
  public enum Phase {
    RUNS(Health.OK),
    STARTS(Health.BUSY),
    STOPS(Health.BUSY),
    /** The task was healthy once, and is kept although it fails its check. */
    UNHEALTHY(Health.WARN),
    /** The task waits for a dependency that is still starting. */
    HELD(Health.BUSY),
    /** The task waits for a dependency that has failed or is missing. */
    BLOCKED(Health.WARN),
    /** No node accepts the task, or its network has no free address. */
    WAITS(Health.WARN),
    /** The task has a node, but reports an error instead of starting. */
    STUCK(Health.WARN),
    /** The task does not run yet, and its predecessor failed. */
    RETRIES(Health.WARN),
    /** The task should run, but its node is Down. */
    LOST(Health.WARN),
    /** The task failed and is not restarted. */
    GAVE_UP(Health.BAD),
    /** The task was stopped or lost with its node, and is not replaced. */
    STOPPED(Health.BAD),
    /** The task exited with 0 and needs no restart. */
    DONE(Health.IDLE),
    /** The task is only part of its slot's history. */
    OVER(Health.IDLE);

    private final Health health;

    Phase(Health health) {
      this.health = health;
    }
  }

  private static final Comparator<Task> NEWEST_FIRST =
      Comparator.<Task>comparingLong(task -> task.bookkeeping().createdAtMillis())
          .thenComparing(Task::createdAt)
          .thenComparing(DesiredState::isWanted)
          .reversed();

  /**
   * Classifies the tasks of one slot, newest first.
   *
   * @param needed whether the slot counts as a replica even without an active task
   * @param blocked whether the service's dependency needs an operator's action
   */
  static List<Attempt> ofSlot(
      ClusterState state,
      Service service,
      List<Task> tasks,
      BooleanSupplier needed,
      boolean blocked) {
    List<Task> sorted = tasks.size() == 1 ? tasks : tasks.stream().sorted(NEWEST_FIRST).toList();
    List<Attempt> attempts = new ArrayList<>(sorted.size());
    for (int i = 0; i < sorted.size(); i++) {
      Task task = sorted.get(i);
      List<Task> earlier = sorted.subList(i + 1, sorted.size());
      Phase phase =
          DesiredState.isOfThisRun(service, task) && DesiredState.isWanted(task)
              ? phaseOfWanted(state, task, earlier, blocked)
              : phaseOfUnwanted(
                  state,
                  task,
                  i == 0
                      && DesiredState.isOfThisRun(service, task)
                      && !isWithdrawn(service, task, earlier)
                      && needed.getAsBoolean());
      boolean mayRetry =
          DesiredState.isOfThisRun(service, task) && phase != Phase.GAVE_UP && phase != Phase.DONE;
      attempts.add(
          new Attempt(
              task, phase, earlier, mayRetry ? CrashLoop.of(state, task) : Optional.empty()));
    }
    return attempts;
  }

  /** Whether an earlier task still serves, and this task is not a failure of the current spec. */
  private static boolean isWithdrawn(Service service, Task task, List<Task> earlier) {
    boolean hasCurrentSpec =
        task.bookkeeping().specVersion() == service.bookkeeping().specVersion();
    return earlier.stream().anyMatch(DesiredState::isWanted)
        && !(hasCurrentSpec && hasFailed(task) && !Scheduler.lacksImage(task));
  }

  private static Phase phaseOfWanted(
      ClusterState state, Task task, List<Task> earlier, boolean blocked) {
    boolean followsFailure =
        task.bookkeeping().failures().filter(row -> !row.recovered()).isPresent();
    if (followsFailure && task.state().isTerminal() && task.desiredState() == TaskState.READY) {
      return Phase.RETRIES; // it was rejected early, and waits out its restart delay
    }
    if (task.state().isTerminal()) {
      return isDone(state, task) ? Phase.DONE : Phase.GAVE_UP;
    }
    if (Scheduler.isHeld(task)) {
      return blocked ? Phase.BLOCKED : Phase.HELD;
    }
    boolean hasError = task.status().err().filter(text -> !text.isEmpty()).isPresent();
    if (task.state().isBefore(TaskState.ASSIGNED) && hasError) {
      return Phase.WAITS;
    }
    if (isLost(state, task)) {
      return Phase.LOST;
    }
    if (task.state() == TaskState.RUNNING) {
      return task.status().isUnhealthy() ? Phase.UNHEALTHY : Phase.RUNS;
    }
    if (hasError) {
      return Phase.STUCK;
    }
    boolean failedBefore =
        !earlier.isEmpty()
            && hasFailed(earlier.getFirst())
            && earlier.getFirst().bookkeeping().specVersion() == task.bookkeeping().specVersion();
    return (followsFailure || failedBefore) && !isMoveTarget(task) ? Phase.RETRIES : Phase.STARTS;
  }

  private static Phase phaseOfUnwanted(ClusterState state, Task task, boolean last) {
    boolean isPlaced = !task.state().isBefore(TaskState.ASSIGNED);
    if (isPlaced && !task.state().isTerminal() && !isLost(state, task)) {
      return Phase.STOPS;
    }
    if (!last || task.desiredState() == TaskState.REMOVE) {
      return Phase.OVER;
    }
    if (isDone(state, task)) {
      return Phase.DONE;
    }
    if (hasFailed(task) || RestartRule.hasEndedByItself(task)) {
      return Phase.GAVE_UP;
    }
    return task.jobIteration().isPresent() ? Phase.OVER : Phase.STOPPED;
  }

  private static boolean isDone(ClusterState state, Task task) {
    return DesiredState.isJobDone(task) || RestartRule.hasCompletedAsIntended(state, task);
  }

  public static boolean isLost(ClusterState state, Task task) {
    return task.nodeId().filter(node -> NodeConditions.isLost(state, node)).isPresent();
  }

  /** Whether the task replaces one that is being moved to another node. */
  public static boolean isMoveTarget(Task task) {
    return task.bookkeeping().move().filter(TaskMove::open).isPresent();
  }

  public static boolean hasFailed(Task task) {
    return task.state() == TaskState.FAILED || task.state() == TaskState.REJECTED;
  }

  /** Whether the task is current in its slot, rather than history. */
  public boolean isCurrent() {
    return phase != Phase.OVER;
  }

  public boolean isWaiting() {
    return phase == Phase.WAITS || phase == Phase.HELD || phase == Phase.BLOCKED;
  }

  /** Returns the status time, or for a pending task, whose status keeps changing, its creation. */
  public Instant since() {
    if (phase == Phase.UNHEALTHY) {
      return task.updatedAt(); // its status has the time of its start
    }
    return isWaiting() ? task.createdAt() : task.status().timestamp();
  }

  public Health health() {
    return crashLoop.isPresent() ? Health.WARN : phase.health;
  }

  /** Returns the slot's latest failed task, if the slot is failing and that task still exists. */
  Optional<Task> lastFailed() {
    if (crashLoop.isEmpty() && phase != Phase.RETRIES && phase != Phase.GAVE_UP) {
      return Optional.empty();
    }
    return Stream.concat(Stream.of(task), earlier.stream())
        .filter(one -> hasFailed(one) || RestartRule.hasEndedByItself(one))
        .findFirst();
  }

  /** Returns the error of the slot's latest failure. */
  public Optional<String> lastError(ClusterState state) {
    return lastFailed()
        .flatMap(failed ->
            failed.state() == TaskState.COMPLETE
                ? Optional.of(FrozenText.EXITED.text())
                : Texts.error(state, failed))
        .or(() -> Texts.inheritedError(task));
  }

  /** Whether the task is assigned to a node that is not Down, and has not ended. */
  public boolean isPlaced() {
    return isCurrent()
        && phase != Phase.LOST
        && !task.state().isBefore(TaskState.ASSIGNED)
        && !task.state().isTerminal();
  }

  /** Says what becomes of an unhealthy task, such as "kept, because shop_db is not ready". */
  public String fate() {
    return keptBecause().map(why -> "kept, because " + why).orElse("about to stop");
  }

  public Optional<String> keptBecause() {
    return task.bookkeeping().reprieve().flatMap(Reprieve::reason);
  }

  /** Whether the task runs and is not unhealthy, even if it is being stopped. */
  public boolean isRunning() {
    return phase == Phase.RUNS || (phase == Phase.STOPS && task.status().isServing());
  }
}

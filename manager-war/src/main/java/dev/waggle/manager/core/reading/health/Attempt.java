package dev.waggle.manager.core.reading.health;

import dev.waggle.manager.core.deciders.restart.CrashLoop;
import dev.waggle.manager.core.deciders.restart.RestartRule;
import dev.waggle.manager.core.deciders.schedule.Scheduler;
import dev.waggle.manager.core.deciders.text.Texts;
import dev.waggle.manager.core.state.ClusterState;
import dev.waggle.manager.core.state.slot.DesiredState;
import dev.waggle.manager.core.state.slot.NodeStanding;
import dev.waggle.model.object.Service;
import dev.waggle.model.object.Task;
import dev.waggle.model.object.service.TaskMove;
import dev.waggle.model.task.Failures;
import dev.waggle.model.task.TaskState;
import java.time.Instant;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.Optional;
import java.util.function.BooleanSupplier;
import java.util.stream.Stream;

/**
 * A task in the light of its slot.
 *
 * @param before the slot's earlier tasks, newest first
 * @param loop present while its slot keeps failing, also if it runs at the moment
 */
public record Attempt(Task task, Phase phase, List<Task> before, Optional<Failures> loop) {
  /** What the task is at, as far as a person cares. */
  public enum Phase {
    RUNS(Health.OK),
    STARTS(Health.BUSY),
    STOPS(Health.BUSY),
    /** It waits for a service that is on its way. */
    HELD(Health.BUSY),
    /** It waits for a service that has failed or is missing. */
    BLOCKED(Health.WARN),
    /** No node takes it, or its network has no address. */
    WAITS(Health.WARN),
    /** It has a node, and reports an error instead of starting. */
    STUCK(Health.WARN),
    /** It does not run yet, and the task before it failed. */
    RETRIES(Health.WARN),
    /** It is wanted on a node that is Down. */
    LOST(Health.WARN),
    /** It failed, and no task follows it. */
    GAVE_UP(Health.BAD),
    /** It was told to stop or lost with its node, and no task follows it. */
    STOPPED(Health.BAD),
    /** It exited with 0, and no task is meant to follow it. */
    DONE(Health.IDLE),
    /** It is history. */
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
   * The tasks of one slot, newest first.
   *
   * @param needed whether the service still counts on the slot if no task is wanted in it
   * @param blocked whether what its held tasks wait for needs a person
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
      List<Task> before = sorted.subList(i + 1, sorted.size());
      Phase phase =
          DesiredState.isOfThisRun(service, task) && DesiredState.isWanted(task)
              ? wanted(state, task, before, blocked)
              : unwanted(
                  state,
                  task,
                  i == 0
                      && DesiredState.isOfThisRun(service, task)
                      && !isWithdrawn(service, task, before)
                      && needed.getAsBoolean());
      boolean isTried =
          DesiredState.isOfThisRun(service, task) && phase != Phase.GAVE_UP && phase != Phase.DONE;
      attempts.add(
          new Attempt(task, phase, before, isTried ? CrashLoop.of(state, task) : Optional.empty()));
    }
    return attempts;
  }

  /** An earlier task serves on, and this one was not a failure of the present spec. */
  private static boolean isWithdrawn(Service service, Task task, List<Task> before) {
    boolean isPresent = task.bookkeeping().specVersion() == service.bookkeeping().specVersion();
    return before.stream().anyMatch(DesiredState::isWanted) && !(isPresent && hasFailed(task));
  }

  private static Phase wanted(ClusterState state, Task task, List<Task> before, boolean blocked) {
    boolean followsFailure =
        task.bookkeeping().failures().filter(row -> !row.recovered()).isPresent();
    if (followsFailure && task.state().isTerminal() && task.desiredState() == TaskState.READY) {
      return Phase.RETRIES; // it was rejected early, and rests until its delay is over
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
      return Phase.RUNS;
    }
    if (hasError) {
      return Phase.STUCK;
    }
    boolean failedBefore =
        !before.isEmpty()
            && hasFailed(before.get(0))
            && before.get(0).bookkeeping().specVersion() == task.bookkeeping().specVersion();
    return (followsFailure || failedBefore) && !takesOver(task) ? Phase.RETRIES : Phase.STARTS;
  }

  private static Phase unwanted(ClusterState state, Task task, boolean last) {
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
    return DesiredState.isReached(task) || RestartRule.hasCompletedAsIntended(state, task);
  }

  public static boolean isLost(ClusterState state, Task task) {
    return task.nodeId().filter(node -> NodeStanding.isLost(state, node)).isPresent();
  }

  /** Whether it is the new task of a move that is under way. */
  static boolean takesOver(Task task) {
    return task.bookkeeping().move().filter(TaskMove::open).isPresent();
  }

  public static boolean hasFailed(Task task) {
    return task.state() == TaskState.FAILED || task.state() == TaskState.REJECTED;
  }

  /** Whether it stands for its slot now. */
  public boolean isCurrent() {
    return phase != Phase.OVER;
  }

  public boolean isWaiting() {
    return phase == Phase.WAITS || phase == Phase.HELD || phase == Phase.BLOCKED;
  }

  /** The scheduler stamps a task that waits anew whenever its reason changes. */
  public Instant since() {
    return isWaiting() ? task.createdAt() : task.status().timestamp();
  }

  public Health health() {
    return loop.isPresent() ? Health.WARN : phase.health;
  }

  /** The task whose failure is this one's trouble, unless it has been reaped. */
  Optional<Task> lastFailed() {
    if (loop.isEmpty() && phase != Phase.RETRIES && phase != Phase.GAVE_UP) {
      return Optional.empty();
    }
    return Stream.concat(Stream.of(task), before.stream())
        .filter(one -> hasFailed(one) || RestartRule.hasEndedByItself(one))
        .findFirst();
  }

  /** Why that task failed. */
  public Optional<String> lastError(ClusterState state) {
    return lastFailed()
        .flatMap(
            failed ->
                failed.state() == TaskState.COMPLETE
                    ? Optional.of(CrashLoop.EXITED)
                    : Texts.error(state, failed))
        .or(() -> Texts.inheritedError(task));
  }

  /** Whether a node that answers has it, and it has not ended. */
  boolean isPlaced() {
    return isCurrent()
        && phase != Phase.LOST
        && !task.state().isBefore(TaskState.ASSIGNED)
        && !task.state().isTerminal();
  }

  /** Also one that is told to stop and has not yet. */
  public boolean isRunning() {
    return phase == Phase.RUNS || (phase == Phase.STOPS && task.state() == TaskState.RUNNING);
  }
}

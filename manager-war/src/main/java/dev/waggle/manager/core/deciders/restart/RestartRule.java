package dev.waggle.manager.core.deciders.restart;

import dev.waggle.manager.core.state.ClusterState;
import dev.waggle.manager.core.state.data.Eviction;
import dev.waggle.manager.core.state.slot.DesiredState;
import dev.waggle.manager.core.state.slot.NodeConditions;
import dev.waggle.model.id.TaskId;
import dev.waggle.model.meta.FrozenText;
import dev.waggle.model.object.Service;
import dev.waggle.model.object.Task;
import dev.waggle.model.spec.service.RestartCondition;
import dev.waggle.model.spec.service.RestartPolicy;
import dev.waggle.model.task.CheckOutput;
import dev.waggle.model.task.TaskState;
import java.time.Duration;
import java.util.Comparator;
import java.util.List;
import java.util.Optional;
import java.util.stream.Stream;

/**
 * Whether and when a task gets a successor: the restart policy of the spec that the task was made
 * from. Everything is derived from the state, so that a new leader goes on where the old one
 * stopped.
 */
public final class RestartRule {
  /** How long to wait for a task to end, in addition to its stop grace period. */
  public static final Duration STOP_TIMEOUT = Duration.ofSeconds(60);

  /** Default limit for cron jobs. Without it, a failing run would block all later runs. */
  private static final long CRON_ATTEMPTS = 3;

  /** Whether the policy allows a successor for {@code task}, which is one of {@code slot}. */
  public boolean mayRestart(ClusterState state, Task task, List<Task> slot, long nowMillis) {
    RestartPolicy policy = state.templateOf(task).restartOrDefault();
    boolean allowed =
        switch (policy.conditionOrDefault()) {
          case NONE -> false;
          case ON_FAILURE -> task.state() != TaskState.COMPLETE || endedWithMachine(state, task);
          case ANY ->
              !DesiredState.isJobDone(task)
                  && !(isTriedOnce(policy, isCronTask(state, task)) && hasStarted(task));
        };
    return allowed
        && (costsNoAttempt(state, task)
            || hasAttemptsLeft(policy, maxAttempts(state, task), task, slot, nowMillis));
  }

  /** A machine that shuts down may signal the containers before it stops their engine. */
  private static boolean endedWithMachine(ClusterState state, Task task) {
    return task.jobIteration().isEmpty()
        && DesiredState.isWanted(task)
        && task.nodeId().filter(node -> NodeConditions.isShuttingDown(state, node)).isPresent();
  }

  /** As under cron, a run that has begun is not repeated unasked: it may have sent its mails. */
  public static boolean isTriedOnce(RestartPolicy policy, boolean isCron) {
    return isCron
        && policy.conditionOrDefault() == RestartCondition.ANY
        && policy.maxAttemptsOrZero() == 0;
  }

  /** Whether the task must be replaced through no fault of its own, as in a drain or a reboot. */
  public static boolean costsNoAttempt(ClusterState state, Task task) {
    return DesiredState.isWanted(task)
        && (task.state().isTerminal()
            ? wasStoppedFromOutside(task)
            : Eviction.mustLeave(state, task));
  }

  /** Whether the swarm, or a shutdown of its engine or machine, has ended the task. */
  public static boolean wasStoppedFromOutside(Task task) {
    return !hasEndedByItself(task)
        || FrozenText.SHUT_DOWN.ends(CheckOutput.strip(task.status().err().orElse("")));
  }

  /** How often the task's slot is tried again; 0 for no limit. */
  public static long maxAttempts(ClusterState state, Task task) {
    return maxAttempts(state.templateOf(task).restartOrDefault(), isCronTask(state, task));
  }

  public static long maxAttempts(RestartPolicy policy, boolean isCron) {
    long configured = policy.maxAttemptsOrZero();
    return configured == 0 && isCron ? CRON_ATTEMPTS : configured;
  }

  public static boolean isCronTask(ClusterState state, Task task) {
    return task.serviceId()
        .flatMap(state.servicesWithPolicies()::get)
        .flatMap(Service::cron)
        .isPresent();
  }

  private static boolean hasAttemptsLeft(
      RestartPolicy policy, long attempts, Task task, List<Task> slot, long nowMillis) {

    Duration window = policy.maxAttemptsOrZero() == 0 ? Duration.ZERO : policy.windowOrZero();
    return attempts == 0
        || RestartHistory.of(task, slot).countWithin(window, endOf(task, nowMillis)) < attempts;
  }

  /** Returns when the task ended or, if it has not, when its shutdown was requested. */
  private static long endOf(Task task, long nowMillis) {
    return task.state().isTerminal()
        ? task.bookkeeping().statusAppliedAtMillis()
        : task.bookkeeping().desiredShutdownAtMillis().orElse(nowMillis);
  }

  /**
   * Whether a task that ended before its start time must wait out its own restart delay. This
   * bounds fast loops, such as a missing image, to one attempt per delay.
   */
  public boolean mustAwaitDelay(Task task, long nowMillis) {
    return task.state().isTerminal()
        && task.bookkeeping().startAtMillis().orElse(nowMillis) > nowMillis;
  }

  /**
   * When the successor of {@code old} may start. The restart delay is skipped if the node is
   * drained, shutting down, Down or removed.
   *
   * @param slot the tasks of the slot, {@code old} among them and already desired to stop
   */
  public StartCondition successorOf(ClusterState state, Task old, List<Task> slot, long nowMillis) {
    long oldStartAt = old.bookkeeping().startAtMillis().orElse(nowMillis);
    long startAt = Math.max(nowMillis + delayMillis(state, old), oldStartAt);
    return startCondition(state, slot, startAt, nowMillis);
  }

  /** Returns the start condition for a new task in the slot, without a restart delay. */
  public StartCondition newTaskIn(ClusterState state, List<Task> slot, long nowMillis) {
    return startCondition(state, slot, nowMillis, nowMillis);
  }

  private static StartCondition startCondition(
      ClusterState state, List<Task> slot, long startAtMillis, long nowMillis) {
    List<Task> running = Predecessors.stillRunning(state, slot);
    Duration grace =
        running.stream()
            .map(task -> UnreportedEnds.stopGrace(state, task))
            .max(Comparator.naturalOrder())
            .orElse(Duration.ZERO);
    long limit = nowMillis + grace.plus(STOP_TIMEOUT).toMillis();
    List<Task> unreported = UnreportedEnds.in(state, slot, nowMillis);
    Optional<TaskId> awaits =
        Stream.concat(running.stream(), unreported.stream()).map(Task::id).findFirst();
    boolean onlyUnreported = running.isEmpty() && !unreported.isEmpty();
    long until = onlyUnreported ? UnreportedEnds.lastMillis(state, unreported) : limit;
    return new StartCondition(startAtMillis, awaits, Math.max(startAtMillis, until));
  }

  /** Returns when the wait for the end of a stopping task is given up. */
  public static long stopDeadline(ClusterState state, Task task) {
    return task.bookkeeping().desiredShutdownAtMillis().orElse(0)
        + UnreportedEnds.stopGrace(state, task).plus(STOP_TIMEOUT).toMillis();
  }

  private static long delayMillis(ClusterState state, Task old) {
    return Eviction.mustLeave(state, old) ? 0 : delayOf(state, old).toMillis();
  }

  static Duration delayOf(ClusterState state, Task task) {
    return state.templateOf(task).restartOrDefault().delayOrDefault();
  }

  /** Whether the task exited with 0 by itself, and its policy does not restart it then. */
  public static boolean hasCompletedAsIntended(ClusterState state, Task task) {
    return task.state() == TaskState.COMPLETE
        && hasEndedByItself(task)
        && conditionOf(state, task) != RestartCondition.ANY;
  }

  public static RestartCondition conditionOf(ClusterState state, Task task) {
    return state.templateOf(task).restartOrDefault().conditionOrDefault();
  }

  /** Whether the task completed, failed or was rejected without being stopped or evicted. */
  public static boolean hasEndedByItself(Task task) {
    boolean ended =
        task.state() == TaskState.COMPLETE
            || task.state() == TaskState.FAILED
            || task.state() == TaskState.REJECTED;
    return ended
        && !wasEvicted(task)
        && task.bookkeeping().desiredShutdownAtMillis().orElse(Long.MAX_VALUE)
            >= task.bookkeeping().statusAppliedAtMillis();
  }

  /** Whether an enforcer has ended the task; its container goes on until it stops. */
  public static boolean wasEvicted(Task task) {
    Optional<String> message = task.status().message();
    return task.state() == TaskState.REJECTED
        && (FrozenText.EVICTED.is(message) || FrozenText.EVICTED_FROM_VOLUME.is(message));
  }

  /**
   * Whether the task was evicted and its node has not yet confirmed the stop. The confirmation
   * leaves the state REJECTED; it only makes the status newer than the shutdown request.
   */
  public static boolean isStopUnconfirmed(Task task) {
    Task.Bookkeeping b = task.bookkeeping();
    return wasEvicted(task)
        && b.statusAppliedAtMillis() <= b.desiredShutdownAtMillis().orElse(Long.MAX_VALUE);
  }

  /** Whether the task's container may run, on a node that can report its end. */
  public static boolean mayStillRun(ClusterState state, Task task) {
    return !task.state().isBefore(TaskState.ASSIGNED)
        && (!task.state().isTerminal() || isStopUnconfirmed(task))
        && task.nodeId().filter(node -> !NodeConditions.isLost(state, node)).isPresent();
  }

  /** Records that the node has confirmed the end of the evicted task. */
  public static Task confirmStop(Task evicted, long nowMillis) {
    Task.Bookkeeping b = evicted.bookkeeping();
    long stopAt = b.desiredShutdownAtMillis().orElse(nowMillis);
    return evicted.withBookkeeping(b.withStatusAppliedAtMillis(Math.max(nowMillis, stopAt + 1)));
  }

  public static boolean hasStarted(Task task) {
    return task.state().isAfter(TaskState.READY)
        && (task.state() != TaskState.REJECTED || wasEvicted(task));
  }
}

package dev.waggle.manager.core.deciders.restart;

import dev.waggle.manager.core.state.ClusterState;
import dev.waggle.manager.core.state.Draft;
import dev.waggle.manager.core.state.decision.Decider;
import dev.waggle.manager.core.state.decision.DecisionContext;
import dev.waggle.manager.core.state.slot.DesiredState;
import dev.waggle.model.meta.FrozenText;
import dev.waggle.model.meta.Printable;
import dev.waggle.model.object.Task;
import dev.waggle.model.task.Failures;
import dev.waggle.model.task.TaskState;
import java.time.Duration;
import java.time.Instant;
import java.util.List;
import java.util.Optional;
import java.util.function.Supplier;
import java.util.stream.LongStream;

/**
 * Detects crash loops. A slot is in one from its second consecutive failure until a task has run
 * for a while. The leader writes the recovery to the log, so readers need no clock, and followers,
 * event streams and the history see it like any other change.
 */
public final class CrashLoop implements Decider {
  /** With a longer restart delay, a task that exits with 0 is periodic work and no crash loop. */
  public static final Duration PERIODIC_DELAY = Duration.ofSeconds(30);

  private static final int MAX_ERROR_LENGTH = 300;

  @Override
  public void decide(Draft draft, DecisionContext context) {
    List<Task> looping = draft.hasDirtyObjects() ? draft.state().loopingTasks() : List.of();

    for (Task task : looping) {
      if (recoversAtMillis(task) <= context.clusterMillis()) {
        Failures loop = task.bookkeeping().failures().orElseThrow();

        draft.put(
            task.withBookkeeping(task.bookkeeping().withFailures(Optional.of(loop.asRecovered()))));
      }
    }
  }

  /** The failures of the task's slot, if it keeps failing. */
  public static Optional<Failures> of(ClusterState state, Task task) {
    Optional<Failures> loop = task.bookkeeping().failures().filter(Failures::isCrashLoop);
    if (loop.isEmpty() || !DesiredState.isWanted(task) || DesiredState.isJobDone(task)) {
      return Optional.empty();
    }
    // Check the time too: the recovery is written only in the next round.
    return recoversAtMillis(task) > state.clusterMillis() ? loop : Optional.empty();
  }

  /** When, in cluster time, the task will have recovered if it runs on. */
  public static LongStream deadlines(Task task) {
    long at = recoversAtMillis(task);
    return at == Long.MAX_VALUE ? LongStream.empty() : LongStream.of(at);
  }

  private static long recoversAtMillis(Task task) {
    Optional<Failures> loop = task.bookkeeping().failures().filter(Failures::isCrashLoop);
    return loop.isPresent() && task.state() == TaskState.RUNNING && DesiredState.isWanted(task)
        ? task.bookkeeping().runningSinceMillis() + loop.get().steadyMillis()
        : Long.MAX_VALUE;
  }

  /**
   * Returns the failure record that {@code old} passes to a replacement with the same spec.
   *
   * @param redactedError its redacted error; redacting is impossible after truncation or without
   *     the spec
   */
  public static Optional<Failures> failuresAfter(
      ClusterState state, Task old, Supplier<String> redactedError, Instant now) {
    Optional<Failures> before = old.bookkeeping().failures();
    if (RestartRule.wasStoppedFromOutside(old)) {
      return before.filter(Failures::isCrashLoop); // neither failure nor recovery
    }
    Duration delay = RestartRule.delayOf(state, old);
    long ranMillis =
        old.bookkeeping().statusAppliedAtMillis() - old.bookkeeping().runningSinceMillis();
    boolean completed = old.state() == TaskState.COMPLETE;
    if (completed
        && (delay.compareTo(PERIODIC_DELAY) >= 0
            || Workers.hasFinishedRound(state, old)
            || ranMillis >= Failures.MIN_STEADY_MILLIS)) {
      return Optional.empty();
    }
    String why =
        completed ? FrozenText.EXITED.text() : Printable.cut(redactedError.get(), MAX_ERROR_LENGTH);
    // Recovery takes twice the last run time, or a task that leaks memory would look healthy.
    long steady = Math.min(2 * ranMillis, Failures.MAX_STEADY_MILLIS);
    return Optional.of(
        before
            .filter(streak -> streak.isCrashLoop() || ranMillis < Failures.MAX_STEADY_MILLIS)
            .map(streak ->
                new Failures(
                    streak.count() + 1,
                    streak.since(),
                    why,
                    Math.max(streak.steadyMillis(), steady),
                    false))
            .orElseGet(() -> Failures.first(now, why)));
  }
}

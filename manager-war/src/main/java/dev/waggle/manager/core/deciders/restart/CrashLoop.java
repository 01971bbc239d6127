package dev.waggle.manager.core.deciders.restart;

import dev.waggle.manager.core.state.ClusterState;
import dev.waggle.manager.core.state.Draft;
import dev.waggle.manager.core.state.decision.Decider;
import dev.waggle.manager.core.state.decision.DecisionContext;
import dev.waggle.manager.core.state.decision.Features;
import dev.waggle.manager.core.state.slot.DesiredState;
import dev.waggle.model.meta.Feature;
import dev.waggle.model.meta.Printable;
import dev.waggle.model.object.Task;
import dev.waggle.model.task.CheckOutput;
import dev.waggle.model.task.ExitWords;
import dev.waggle.model.task.Failures;
import dev.waggle.model.task.TaskState;
import java.time.Duration;
import java.time.Instant;
import java.util.List;
import java.util.Optional;
import java.util.function.Supplier;
import java.util.stream.LongStream;

/**
 * The one rule for a slot that keeps failing: from its second failure in a row until a task has run
 * for a while. The leader writes that end, so that no reader needs a clock, and followers, streams
 * and the history learn of it as of any other change.
 */
public final class CrashLoop implements Decider {
  /** With a longer restart delay, a task that exits with 0 is periodic work and no crash loop. */
  public static final Duration PERIODIC = Duration.ofSeconds(30);

  /** Stands for the error of a task that has completed and should have run on. */
  public static final String EXITED = "it exited with 0";

  private static final int LONGEST_ERROR = 300;

  @Override
  public void decide(Draft draft, DecisionContext context) {
    List<Task> looping = draft.concernsDeciders() ? draft.state().loopingTasks() : List.of();
    // An older leader would never end a loop. The check walks all nodes, so only news cause it.
    boolean mixed =
        !looping.isEmpty()
            && (!draft.changedNodes().isEmpty()
                || looping.stream()
                    .anyMatch(
                        task -> task.state().isBefore(TaskState.ASSIGNED) && draft.changes(task)))
            && !Features.isAvailable(draft.state(), Feature.POLICIES);
    for (Task task : looping) {
      if (mixed || steadyAtMillis(task) <= context.clusterMillis()) {
        Failures loop = task.bookkeeping().failures().orElseThrow();
        Failures ended =
            task.state() == TaskState.RUNNING
                ? loop.asRecovered()
                : Failures.first(context.wallClock(), loop.error());
        draft.put(task.withBookkeeping(task.bookkeeping().withFailures(Optional.of(ended))));
      }
    }
  }

  /** The failures of the task's slot, if it keeps failing. */
  public static Optional<Failures> of(ClusterState state, Task task) {
    // A manager that was downgraded may lead at once. Then any later entry ends the loop.
    return task.bookkeeping()
        .failures()
        .filter(Failures::isLoop)
        .filter(any -> DesiredState.isWanted(task) && !DesiredState.isReached(task))
        .filter(any -> steadyAtMillis(task) > state.clusterMillis());
  }

  /** When, in cluster time, the task will have recovered if it runs on. */
  public static LongStream instants(Task task) {
    long at = steadyAtMillis(task);
    return at == Long.MAX_VALUE ? LongStream.empty() : LongStream.of(at);
  }

  private static long steadyAtMillis(Task task) {
    Optional<Failures> loop = task.bookkeeping().failures().filter(Failures::isLoop);
    return loop.isPresent() && task.state() == TaskState.RUNNING && DesiredState.isWanted(task)
        ? task.bookkeeping().runningSinceMillis() + loop.get().steadyMillis()
        : Long.MAX_VALUE;
  }

  /**
   * What {@code old} hands to a successor of the same spec.
   *
   * @param shown its error without values: none could be found after the cut, or without its spec
   */
  public static Optional<Failures> after(
      ClusterState state, Task old, Supplier<String> shown, Instant now) {
    Optional<Failures> before = old.bookkeeping().failures();
    String error = CheckOutput.without(old.status().err().orElse(""));
    if (!RestartRule.hasEndedByItself(old) || error.endsWith(ExitWords.SHUT_DOWN)) {
      return before.filter(Failures::isLoop); // the node's doing proves nothing, either way
    }
    Duration delay = RestartRule.delayOf(state, old);
    long lasted =
        old.bookkeeping().statusAppliedAtMillis() - old.bookkeeping().runningSinceMillis();
    boolean completed = old.state() == TaskState.COMPLETE;
    if (completed
        && (delay.compareTo(PERIODIC) >= 0 || lasted >= Failures.SHORTEST_STEADY_MILLIS)) {
      return Optional.empty();
    }
    String why = completed ? EXITED : Printable.cut(shown.get(), LONGEST_ERROR);
    // Else a task that leaks memory would count as well for most of each short life.
    long steady = Math.min(2 * lasted, Failures.LONGEST_STEADY_MILLIS);
    return Optional.of(
        before
            .filter(row -> row.isLoop() || lasted < Failures.LONGEST_STEADY_MILLIS)
            .map(
                row ->
                    new Failures(
                        row.count() + 1,
                        row.since(),
                        why,
                        Math.max(row.steadyMillis(), steady),
                        false))
            .orElseGet(() -> Failures.first(now, why)));
  }
}

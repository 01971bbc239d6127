package dev.waggle.model.stack;

import dev.waggle.model.meta.FrozenText;
import java.time.Duration;
import java.util.List;
import java.util.Optional;
import java.util.stream.Stream;

/**
 * A stack's rollout status. It holds no secret, so read-only users may see it.
 *
 * @param revision the newest one; 0 if only {@code docker stack deploy} has written the stack
 * @param state the worst of its services
 * @param services those of the newest revision, or all if there is none
 * @param drift what others have changed since that revision, without values
 * @param verdict the state without the services that are {@linkplain Reason#EXCUSED excused}, which
 *     is the result of a deploy; a leader before 0.6 sends none, which is no success
 * @param warnings what a deploy says at its end
 * @param stopping whether an old task will soon exit or be killed, which adds a warning
 */
public record StackStatus(
    String stack,
    long revision,
    Dialect dialect,
    Rollout state,
    List<Part> services,
    List<StackPlan.Change> drift,
    Optional<Rollout> verdict,
    List<Note> warnings,
    boolean stopping) {
  /** A deploy waits for the end of an old task only if its grace period is at most this long. */
  public static final Duration MAX_AWAITED_GRACE = Duration.ofSeconds(30);

  public Rollout verdictOrState() {
    return verdict.orElse(state);
  }

  /**
   * One service.
   *
   * @param ready tasks of the current spec that run, or have completed for a job
   * @param text what it waits for or why it has failed; it holds no time, so it changes rarely
   * @param failedTask id of the task whose error and log best explain the failure
   * @param awaited the dependency that it waits for, if that does not run or is not healthy
   * @param firstFailedTask id of the rollout's first task that failed. Later ones may only report
   *     what it has left behind
   */
  public record Part(
      String id,
      String name,
      Rollout state,
      long ready,
      long wanted,
      String text,
      Optional<String> failedTask,
      List<Reason> reasons,
      Optional<String> awaited,
      Optional<String> firstFailedTask) {
    public Part {
      reasons = List.copyOf(reasons);
    }

    /** Adds the reasons of the stored statuses that the text quotes to the {@code known} ones. */
    public static Part of(
        String id,
        String name,
        Rollout state,
        long ready,
        long wanted,
        String text,
        Optional<String> failedTask,
        Reason... known) {
      Stream<Reason> quoted = Stream.of(Reason.values()).filter(one -> one.isIn(text));
      List<Reason> reasons = Stream.concat(Stream.of(known), quoted).toList();
      Optional<String> awaited = FrozenText.HEALTH_WAIT.find(text, 1);
      return new Part(
          id, name, state, ready, wanted, text, failedTask, reasons, awaited, Optional.empty());
    }

    public Part with(Reason reason) {
      List<Reason> all = Stream.concat(reasons.stream(), Stream.of(reason)).toList();
      return new Part(
          id, name, state, ready, wanted, text, failedTask, all, awaited, firstFailedTask);
    }

    public Part withFirstFailedTask(Optional<String> task) {
      return new Part(id, name, state, ready, wanted, text, failedTask, reasons, awaited, task);
    }

    /** Names the trouble of a service that a command does not answer for. */
    public Optional<Note> warning() {
      if (has(Reason.STOPPED) || (state == Rollout.CONVERGED && !has(Reason.RUNS_AGAIN))) {
        return Optional.empty();
      }
      String why = text.isEmpty() ? state.apiName() : text.replaceFirst("\\.$", "");
      return Optional.of(
          Note.warning(
              "%s %s/%s: %s. See: waggle explain %1$s".formatted(name, ready, wanted, why)));
    }

    public boolean has(Reason reason) {
      return reasons.contains(reason);
    }
  }
}

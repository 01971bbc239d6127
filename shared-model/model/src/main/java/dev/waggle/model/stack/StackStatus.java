package dev.waggle.model.stack;

import java.util.List;
import java.util.Optional;

/**
 * A stack's rollout status. It holds no secret, so read-only users may see it.
 *
 * @param revision the newest one; 0 if only {@code docker stack deploy} has written the stack
 * @param services those of the newest revision, or all if there is none
 * @param drift what others have changed since that revision, without values
 */
public record StackStatus(
    String stack,
    long revision,
    Dialect dialect,
    Rollout state,
    List<Part> services,
    List<StackPlan.Change> drift) {
  /**
   * One service.
   *
   * @param ready tasks of the current spec that run, or have completed for a job
   * @param text what it waits for or why it has failed; it holds no time, so it changes rarely
   * @param failedTask id of the task whose error and log best explain the failure
   */
  public record Part(
      String id,
      String name,
      Rollout state,
      long ready,
      long wanted,
      String text,
      Optional<String> failedTask) {
    /** The text's suffix if the service counts as failed only because someone else changed it. */
    public static final String OVERTAKEN = " before the rollout ended";

    /** The text's suffix if the service runs after repeated failures, outside a rollout. */
    public static final String RUNS_AGAIN = "; it runs again";
  }
}

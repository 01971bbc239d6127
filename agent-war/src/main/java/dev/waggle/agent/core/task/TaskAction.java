package dev.waggle.agent.core.task;

import dev.waggle.model.task.TaskState;
import dev.waggle.protocol.ReportLimits;
import java.util.Optional;

/** The one next thing to do for a task. Each is safe to repeat after a crash. */
public sealed interface TaskAction {
  /** Whether the action calls the engine, and so ends with a {@link StepOutcome}. */
  default boolean byEngine() {
    return !(this instanceof Nothing || this instanceof Advance);
  }

  /** Wait for another assignment or an engine event. */
  record Nothing() implements TaskAction {}

  /**
   * Change the task's state without calling the engine.
   *
   * @param message empty keeps the last message
   * @param err why the task ended, or a running task's warning; empty clears the last error
   */
  record Advance(TaskState state, Optional<String> message, Optional<String> err)
      implements TaskAction {
    public Advance {
      err = err.map(ReportLimits::text);
    }

    static Advance to(TaskState state, String message) {
      return new Advance(state, Optional.of(message), Optional.empty());
    }

    static Advance failed(String err) {
      return new Advance(TaskState.FAILED, Optional.empty(), Optional.of(err));
    }
  }

  /** Find out whether the engine can run such a task at all. Touches nothing. */
  record Accept() implements TaskAction {}

  /** Pull the image and create the container, unless it exists. */
  record Prepare() implements TaskAction {}

  /** Start the container. */
  record Start() implements TaskAction {}

  /** Inspect the container, then wait for it to change. */
  record Await() implements TaskAction {}

  /** Stop the container, by force after the grace period; none, or a stopped one, is fine. */
  record Stop() implements TaskAction {}

  /** Stop the container and delete it with all that belongs to it. */
  record Remove() implements TaskAction {}
}

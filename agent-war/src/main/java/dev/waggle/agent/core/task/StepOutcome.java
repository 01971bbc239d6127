package dev.waggle.agent.core.task;

import dev.waggle.protocol.ReportLimits;
import java.util.Optional;

/** The outcome or progress of an engine action. */
public sealed interface StepOutcome {
  /**
   * The action succeeded.
   *
   * @param container the container afterwards; empty if there is none
   */
  record Done(Optional<ContainerView> container) implements StepOutcome {}

  /**
   * The action failed.
   *
   * @param temporary whether a retry may succeed
   * @param text the engine's error message, for the operator
   */
  record Failed(boolean temporary, String text) implements StepOutcome {
    public Failed {
      text = ReportLimits.text(text);
    }
  }

  /**
   * The action is still running.
   *
   * @param message for the task's message
   * @param trouble for the task's error
   */
  record Progress(String message, Optional<String> trouble) implements StepOutcome {}

  static StepOutcome done(ContainerView container) {
    return new Done(Optional.of(container));
  }

  static StepOutcome done() {
    return new Done(Optional.empty());
  }

  /** A failure that is retried. */
  static StepOutcome temporary(String text) {
    return new Failed(true, text);
  }

  /** A failure that a retry would not fix. */
  static StepOutcome fatal(String text) {
    return new Failed(false, text);
  }
}

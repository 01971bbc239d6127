package dev.waggle.manager.core.deciders.diagnosis;

import java.util.List;
import java.util.Optional;

/**
 * A reason why a service, or its update, does not go on. A new one needs {@link #sentence} and a
 * line in {@link Diagnosis}: then the deploy, {@code stack ps}, {@code explain}, the console and
 * the metrics know it. Viewers read its texts, so they hold no value of the spec.
 *
 * <p>The wait of a single task, for a node, its data or disk space, needs no class. It is the
 * task's error, which they all quote.
 */
public interface Wait {
  /**
   * Says it for {@code explain} and the console, where the service is then not green. Empty if only
   * the update's progress tells of it.
   */
  Optional<String> sentence();

  /** Says it for the deploy and {@code stack ps}. It holds no time, so that it changes rarely. */
  default Optional<String> rolloutText() {
    return sentence();
  }

  /** Returns what the console adds to "1 of 3 replaced", beside the update's own message. */
  default Optional<String> progressText() {
    return Optional.empty();
  }

  /** What a person must do. A wait with a remedy does not end by itself, so it is a problem. */
  default List<String> remedies() {
    return List.of();
  }

  /** Whether the deploy names it also while a task is pending or restarts, which else hides it. */
  default boolean precedesTasks() {
    return false;
  }

  default boolean failsRollout() {
    return false;
  }
}

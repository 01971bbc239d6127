package dev.waggle.manager.core.rules.diagnosis;

import dev.waggle.manager.core.rules.text.Texts;
import io.soabase.recordbuilder.core.RecordBuilder;
import java.util.List;
import java.util.Optional;

/**
 * A reason why a service, or its update, does not go on, as each reader says it. {@link Waits}
 * finds them. Viewers read the texts, so they hold no value of the spec and no time.
 *
 * @param sentence for {@code explain} and the console; with one, the service is not green
 * @param rolloutText for the deploy and {@code stack ps}
 * @param progressText what the console adds to "1 of 3 replaced", beside the update's own message
 * @param remedies what a person must do. With one, the wait is a problem: it does not end by itself
 * @param precedesTasks whether the deploy names it also while a task is pending or restarts
 */
@RecordBuilder
public record Wait(
    Optional<String> sentence,
    Optional<String> rolloutText,
    Optional<String> progressText,
    List<String> remedies,
    boolean precedesTasks,
    boolean failsRollout)
    implements WaitBuilder.With {
  /**
   * Returns a wait that every reader names.
   *
   * @param text in lower case and without a full stop, such as "the update waits for its window"
   * @param remedies whole sentences
   */
  static Wait of(String text, String... remedies) {
    Optional<String> sentence = Optional.of(Texts.capitalize(text));
    return new Wait(sentence, Optional.of(text), Optional.of(text), List.of(remedies), true, false);
  }

  /**
   * Returns the deploy's line, which ends with the remedies; empty if the tasks' reason hides it.
   */
  Optional<String> rolloutLine(Optional<String> ofTasks) {
    if (ofTasks.isPresent() && !precedesTasks) {
      return Optional.empty();
    }
    return rolloutText
        .map(text -> text + ofTasks.map(why -> ": " + why).orElse(""))
        .map(text ->
            remedies.stream().reduce(text, (all, next) -> Texts.sentence(all) + " " + next));
  }
}

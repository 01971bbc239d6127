package dev.waggle.model.values;

import dev.waggle.model.meta.ApiNamed;
import dev.waggle.model.spec.Payload;
import java.util.Optional;

/**
 * An order for one value. It is never compared with a checkout's record.
 *
 * @param name as {@link ValueKey#label}; a variable needs its file only if that is not clear
 * @param value for {@code set}: a file's bytes, or a variable's plain text. It may be empty
 */
public record Assignment(String name, Verb verb, Optional<Payload> value) {
  public enum Verb implements ApiNamed {
    SET,
    UNSET,
    /** Makes the pending value the current one. */
    ACCEPT,
    /** Forgets the pending value. */
    DISCARD
  }

  public static Assignment set(String name, String text) {
    return new Assignment(name, Verb.SET, Optional.of(StackValue.content(text)));
  }
}

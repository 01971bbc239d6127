package dev.waggle.model.object;

import dev.waggle.model.spec.PayloadSpec;
import java.time.Instant;
import java.util.Map;
import java.util.Optional;

/** A secret or a config: bytes under a name, of which only the labels ever change. */
public sealed interface PayloadObject<T extends PayloadObject<T>> permits Secret, Config {
  PayloadSpec spec();

  Instant updatedAt();

  /** Present once it is superseded. The component's name keeps it out of the API's answers. */
  Optional<Superseded> bookkeeping();

  /** Whether a newer one has its name: then it is only found by its id. */
  default boolean isSuperseded() {
    return bookkeeping().isPresent();
  }

  default String name() {
    return spec().nameOrEmpty();
  }

  /** The object after a change of its labels. */
  T labelled(Map<String, String> labels, Instant updatedAt);

  /** The object after the one with this id has taken over its name. */
  T supersededBy(String successor, Instant at);

  /** The object when it has its name back. */
  T revived();
}

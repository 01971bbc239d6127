package dev.waggle.model.object;

import dev.waggle.model.spec.PayloadSpec;
import java.time.Instant;
import java.util.Map;
import java.util.Optional;

/** A secret or a config: bytes under a name, of which only the labels ever change. */
public sealed interface PayloadObject<T extends PayloadObject<T>> permits Secret, Config {
  PayloadSpec spec();

  Instant updatedAt();

  /** Present once the object is superseded. The codec hides fields of this name from the API. */
  Optional<Superseded> bookkeeping();

  /** Whether a newer object has taken over the name. This one is then found only by its id. */
  default boolean isSuperseded() {
    return bookkeeping().isPresent();
  }

  default String name() {
    return spec().nameOrEmpty();
  }

  T withLabels(Map<String, String> labels, Instant updatedAt);

  /** Returns a copy whose name the object with the id {@code successor} has taken over. */
  T supersededBy(String successor, Instant at);

  /** Returns a copy that is no longer superseded. */
  T asCurrent();
}

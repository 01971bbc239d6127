package dev.waggle.model.spec.volume;

import dev.waggle.model.meta.Extra;
import io.soabase.recordbuilder.core.RecordBuilder;
import java.util.Optional;

/** Options of a bind mount. */
@RecordBuilder
public record BindOptions(
    Optional<String> propagation,
    Optional<Boolean> nonRecursive,
    Optional<Boolean> createMountpoint,
    Optional<Boolean> readOnlyNonRecursive,
    Optional<Boolean> readOnlyForceRecursive,
    Extra extra)
    implements BindOptionsBuilder.With {
  public BindOptions withPropagation(String propagation) {
    return withPropagation(Optional.of(propagation));
  }
}

package dev.waggle.manager.core.reading.health;

import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/** A value that is computed when it is first needed. Confined to one thread at a time. */
final class Memo<T> {
  private final Supplier<T> compute;
  private @Nullable T value;

  Memo(Supplier<T> compute) {
    this.compute = compute;
  }

  T get() {
    if (value == null) {
      value = compute.get();
    }
    return value;
  }
}

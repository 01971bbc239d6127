package dev.waggle.manager.core.rules.diagnosis;

import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/** A value that is computed when it is first needed. Confined to one thread at a time. */
public final class Memo<T> {
  private final Supplier<T> compute;
  private @Nullable T value;

  public Memo(Supplier<T> compute) {
    this.compute = compute;
  }

  public T get() {
    if (value == null) {
      value = compute.get();
    }
    return value;
  }
}

package dev.waggle.model.id;

import org.jspecify.annotations.Nullable;

/** Identity of a service. */
public record ServiceId(String value) implements Comparable<ServiceId> {
  public ServiceId {
    Ids.requireWellFormed(value);
  }

  @Override
  public int compareTo(ServiceId other) {
    return value.compareTo(other.value);
  }

  // By hand: in the JIT's first tier a record's own go through method handles.
  @Override
  public boolean equals(@Nullable Object other) {
    return other instanceof ServiceId id && value.equals(id.value);
  }

  @Override
  public int hashCode() {
    return value.hashCode();
  }

  @Override
  public String toString() {
    return value;
  }
}

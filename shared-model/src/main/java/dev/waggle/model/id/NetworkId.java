package dev.waggle.model.id;

import org.jspecify.annotations.Nullable;

/** Identity of a network. */
public record NetworkId(String value) implements Comparable<NetworkId> {
  public NetworkId {
    Ids.requireWellFormed(value);
  }

  @Override
  public int compareTo(NetworkId other) {
    return value.compareTo(other.value);
  }

  // By hand: in the JIT's first tier a record's own go through method handles.
  @Override
  public boolean equals(@Nullable Object other) {
    return other instanceof NetworkId id && value.equals(id.value);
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

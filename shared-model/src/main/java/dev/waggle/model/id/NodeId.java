package dev.waggle.model.id;

import org.jspecify.annotations.Nullable;

/** Identity of a node; issued with its first certificate, never changes. */
public record NodeId(String value) implements Comparable<NodeId> {
  public NodeId {
    Ids.requireWellFormed(value);
  }

  @Override
  public int compareTo(NodeId other) {
    return value.compareTo(other.value);
  }

  // By hand: in the JIT's first tier a record's own go through method handles.
  @Override
  public boolean equals(@Nullable Object other) {
    return other instanceof NodeId id && value.equals(id.value);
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

package dev.waggle.model.id;

import org.jspecify.annotations.Nullable;

/** Identity of a task. */
public record TaskId(String value) implements Comparable<TaskId> {
  public TaskId {
    Ids.requireWellFormed(value);
  }

  @Override
  public int compareTo(TaskId other) {
    return value.compareTo(other.value);
  }

  // By hand: in the JIT's first tier a record's own go through method handles.
  @Override
  public boolean equals(@Nullable Object other) {
    return other instanceof TaskId id && value.equals(id.value);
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

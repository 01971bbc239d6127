package dev.waggle.model.id;

/** Identity of a session of the console. It is no secret. */
public record ConsoleSessionId(String value) implements Comparable<ConsoleSessionId> {
  public ConsoleSessionId {
    Ids.requireWellFormed(value);
  }

  @Override
  public int compareTo(ConsoleSessionId other) {
    return value.compareTo(other.value);
  }

  @Override
  public String toString() {
    return value;
  }
}

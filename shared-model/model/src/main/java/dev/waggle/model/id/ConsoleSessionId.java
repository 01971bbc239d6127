package dev.waggle.model.id;

/** Identity of a console session. It is not a secret. */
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

package dev.waggle.model.stack;

import java.util.Locale;

/** A file or a variable that a stack's files name. */
public record Input(Kind kind, String name) {
  public enum Kind {
    FILE,
    VARIABLE;

    public String apiName() {
      return name().toLowerCase(Locale.ROOT);
    }
  }
}

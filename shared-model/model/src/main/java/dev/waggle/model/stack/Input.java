package dev.waggle.model.stack;

import dev.waggle.model.meta.ApiNamed;

/** A file or a variable that a stack's files name. */
public record Input(Kind kind, String name) {
  public enum Kind implements ApiNamed {
    FILE,
    VARIABLE
  }
}

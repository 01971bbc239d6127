package dev.waggle.compose.keys;

import java.util.List;

/** The type of a key's value: a {@link Scalar}, a {@link Section}, or one of the types below. */
public interface KeyType {
  /** The types that have their own code in the reader. */
  enum Special implements KeyType {
    /** Not checked with its section: other code reads it, or nothing does. */
    ANY,
    /** A mapping, or a list of {@code KEY=VALUE}. */
    PAIRS,
    /** One text, or a list of words. */
    COMMAND,
    /** A list of {@code NAME=ADDRESS}, or a mapping of names to addresses. */
    HOSTS
  }

  /** One of these words, in any case. */
  record OneOf(List<String> words) implements KeyType {}

  /** A list. With {@code acceptsOne}, a single item needs no list around it. */
  record ListOf(KeyType item, boolean acceptsOne) implements KeyType {}

  /** A mapping whose keys are names that the user chooses. */
  record ByName(KeyType item) implements KeyType {}

  /** A value with two syntaxes, of which the second is a mapping. */
  record Either(KeyType plain, KeyType mapping) implements KeyType {}

  static KeyType oneOf(String... words) {
    return new OneOf(List.of(words));
  }

  static KeyType listOf(KeyType item) {
    return new ListOf(item, false);
  }

  static KeyType oneOrList(KeyType item) {
    return new ListOf(item, true);
  }
}

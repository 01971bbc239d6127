package dev.waggle.model.id;

/** Validates ids, which are 25 characters of {@code [0-9a-z]}. */
public final class Ids {
  public static final int LENGTH = 25;

  private Ids() {}

  public static boolean isWellFormed(String text) {
    if (text.length() != LENGTH) {
      return false;
    }
    // Hot path of every lookup by id: a stream would cost ten times as much as this loop.
    for (int i = 0; i < LENGTH; i++) {
      if (!isDigit(text.charAt(i))) {
        return false;
      }
    }
    return true;
  }

  /**
   * Returns {@code text} itself.
   *
   * @throws IllegalArgumentException if it is not a well-formed id
   */
  public static String requireWellFormed(String text) {
    if (!isWellFormed(text)) {
      throw new IllegalArgumentException("not an id of 25 characters [0-9a-z]: '" + text + "'");
    }
    return text;
  }

  private static boolean isDigit(char c) {
    return c >= '0' && c <= '9' || c >= 'a' && c <= 'z';
  }
}

package dev.waggle.up;

/** Prints one-line messages to standard error, in the same format as {@code bin/waggle}. */
public final class Console {
  private Console() {}

  public static void print(String line) {
    System.err.println("waggle: " + line);
  }
}

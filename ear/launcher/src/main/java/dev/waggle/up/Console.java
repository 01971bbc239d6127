package dev.waggle.up;

/**
 * What people see beside a node: standard error, one line each, as {@code bin/waggle} writes it.
 */
public final class Console {
  private Console() {}

  public static void say(String line) {
    System.err.println("waggle: " + line);
  }
}

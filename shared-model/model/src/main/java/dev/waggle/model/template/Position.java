package dev.waggle.model.template;

/** Formats a position in a template as Go does. */
final class Position {
  private Position() {}

  /** The line, counted from 1. */
  static int line(String input, int index) {
    return 1 + (int) input.substring(0, index).chars().filter(c -> c == '\n').count();
  }

  /** Returns {@code LINE:BYTE}. Lines count from 1, bytes from 0. */
  static String of(String input, int index) {
    int begin = input.lastIndexOf('\n', index - 1) + 1;
    return line(input, index) + ":" + (index - begin);
  }
}

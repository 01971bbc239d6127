package dev.waggle.model.task;

/**
 * Handles the last health check output at the end of a task's error. Like a log, it is the
 * application's text, so it may contain any secret that the task can read.
 */
public final class CheckOutput {
  private static final String MARK = "; last output: ";

  private CheckOutput() {}

  /** The error with the output at its end; the error alone if the check printed nothing. */
  public static String append(String err, String output) {
    return output.isEmpty() ? err : err + MARK + output;
  }

  /** The output in this error; empty if it has none. */
  public static String of(String err) {
    int mark = err.indexOf(MARK);
    return mark < 0 ? "" : err.substring(mark + MARK.length());
  }

  /** Returns the error without the output, which makes it safe to show to viewers. */
  public static String strip(String err) {
    int mark = err.indexOf(MARK);
    return mark < 0 ? err : err.substring(0, mark);
  }
}

package dev.waggle.up;

/** A startup failure, with a one-line message that says what to do next. */
public final class CannotStart extends RuntimeException {
  private static final long serialVersionUID = 1L;

  private final String line;

  public CannotStart(String line) {
    super(line, null, false, false);
    this.line = line;
  }

  public String line() {
    return line;
  }
}

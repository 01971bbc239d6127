package dev.waggle.up.policy;

/** Why a command ends, in one line that says what to do next. */
final class Failure extends Exception {
  private static final long serialVersionUID = 1L;

  final int status;

  private Failure(int status, String line) {
    super(line, null, false, false);
    this.status = status;
  }

  Failure(String line) {
    this(1, line);
  }

  static Failure usage(String line) {
    return new Failure(2, line + " (see: waggle help)");
  }
}

package dev.waggle.cli.stack;

/** The exit statuses that scripts rely on. */
final class Exit {

  static final int DONE = 0;

  /** A promise that nothing was changed. */
  static final int REFUSED = 1;

  static final int FAILED = 3;

  /** Timed out, overtaken, or no answer. */
  static final int UNKNOWN = 4;

  static final int CHANGES = 5;

  private Exit() {}
}

package dev.waggle.cli.migrate;

/** The reason why the import cannot go on, in one line that says what to do next. */
class Failure extends Exception {
  private static final long serialVersionUID = 1L;

  private final String line;

  Failure(String line) {
    super(line);
    this.line = line;
  }

  String line() {
    return line;
  }

  /** A swarm's refusal of one request, which has changed nothing. */
  static final class Refused extends Failure {
    private static final long serialVersionUID = 1L;

    Refused(String line) {
      super(line);
    }
  }
}

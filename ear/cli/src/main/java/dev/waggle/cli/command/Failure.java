package dev.waggle.cli.command;

import dev.waggle.cli.DockerClient;
import dev.waggle.json.MalformedJsonException;

/** Why a command ends, in one line that says what to do next. */
public final class Failure extends Exception {
  private static final long serialVersionUID = 1L;

  /** The exit status. */
  public final int status;

  public Failure(int status, String line) {
    super(line, null, false, false);
    this.status = status;
  }

  public Failure(String line) {
    this(1, line);
  }

  public static Failure usage(String line) {
    return new Failure(2, line + " (see: waggle help)");
  }

  public static Failure of(DockerClient.ErrorResponse error) {
    if (error.isUnknownRoute()) {
      return new Failure(
          "this node or its leader runs an older version of Waggle: upgrade all managers");
    }
    return new Failure(
        error.isExplained()
            ? error.getMessage()
            : "the node responded with status " + error.status() + ": see its log");
  }

  public static Failure of(MalformedJsonException error) {
    return new Failure(
        "cannot read the answer ("
            + error.getMessage()
            + "): use the waggle of the leader's version");
  }
}

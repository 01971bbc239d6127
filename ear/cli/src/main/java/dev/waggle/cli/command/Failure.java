package dev.waggle.cli.command;

import dev.waggle.json.MalformedJsonException;
import java.io.IOException;
import java.nio.file.AccessDeniedException;
import java.nio.file.FileSystemException;
import java.nio.file.NoSuchFileException;

/** Why a command ends, in one line that says what to do next. */
public final class Failure extends RuntimeException {
  public static final int USAGE = 2;

  /** The exit status. */
  public final int status;

  /** A timeout, or no leader. The request may still take effect, and a retry may succeed. */
  public final boolean temporary;

  public Failure(int status, String line, boolean temporary) {
    super(line, null, false, false);
    this.status = status;
    this.temporary = temporary;
  }

  public Failure(int status, String line) {
    this(status, line, false);
  }

  public Failure(String line) {
    this(1, line);
  }

  public String line() {
    return String.valueOf(getMessage());
  }

  public static Failure usage(String line) {
    return new Failure(USAGE, line);
  }

  /** Throws a usage error unless the condition is true. */
  public static void require(boolean condition, String message) {
    if (!condition) {
      throw usage(message);
    }
  }

  /** Describes a file error with its reason, which the JDK's message often omits. */
  public static Failure of(String attempt, IOException cause) {
    String reason =
        cause instanceof FileSystemException system ? system.getReason() : cause.getMessage();
    if (cause instanceof NoSuchFileException) {
      reason = "no such file or directory";
    } else if (cause instanceof AccessDeniedException) {
      reason = "permission denied";
    }
    return new Failure(
        attempt + ": " + (reason == null ? cause.getClass().getSimpleName() : reason));
  }

  public static Failure of(ErrorResponse error) {
    if (error.isUnknownRoute()) {
      return new Failure(
          "this node or its leader runs an older version of Waggle: upgrade all managers");
    }
    return new Failure(
        error.hasMessage()
            ? error.plain()
            : "the node responded with status " + error.status() + ": see its log");
  }

  public static Failure of(MalformedJsonException error) {
    return new Failure(
        "cannot read the answer ("
            + error.getMessage()
            + "): use the waggle of the leader's version");
  }
}

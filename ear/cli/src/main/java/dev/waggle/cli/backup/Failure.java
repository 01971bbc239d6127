package dev.waggle.cli.backup;

import java.io.IOException;
import java.nio.file.AccessDeniedException;
import java.nio.file.FileSystemException;
import java.nio.file.NoSuchFileException;

/** Why a command has failed, in one line that says what to do next. */
final class Failure extends Exception {
  private static final long serialVersionUID = 1L;

  Failure(String line) {
    super(line);
  }

  /** The JDK's message for a file is often only its name. */
  static Failure of(String attempt, IOException cause) {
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
}

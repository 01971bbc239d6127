package dev.waggle.manager.adapter.history;

import java.nio.file.FileSystemException;

/** Describes a failure in one line, by the message of its root cause. */
final class HistoryTrouble {
  private HistoryTrouble() {}

  static String summary(Throwable failure) {
    Throwable root = failure;
    while (root.getCause() != null && root.getCause() != root) {
      root = root.getCause();
    }
    if (root instanceof FileSystemException file && file.getReason() == null) {
      return root.getClass().getSimpleName() + ": " + file.getFile();
    }
    String message = root.getMessage() == null ? "" : root.getMessage();
    return message.lines().findFirst().filter(line -> !line.isBlank()).orElse(root.toString());
  }
}

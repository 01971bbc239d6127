package dev.waggle.manager.adapter.raft.disk;

import java.io.IOException;
import java.io.UncheckedIOException;

/** A write to the Raft log failed. Raft must stop here, unless {@link #isHarmless}. */
public final class LogFailedException extends UncheckedIOException {
  private static final long serialVersionUID = 1L;

  private final boolean harmless;

  private LogFailedException(String message, IOException cause, boolean harmless) {
    super(message, cause);
    this.harmless = harmless;
  }

  /** Creates the failure after which the log rejects all writes. */
  static LogFailedException fatal(String action, IOException cause) {
    String advice =
        FileWrites.lacksSpace(cause)
            ? "free some disk space, and this manager resumes by itself"
            : "check the disk, then restart the node";
    return new LogFailedException(cannot(action, cause) + ": " + advice, cause, false);
  }

  static LogFailedException harmless(String action, IOException cause) {
    return new LogFailedException(cannot(action, cause) + ": check the disk", cause, true);
  }

  static LogFailedException closed(String action) {
    return new LogFailedException("the Raft log is closed", new IOException(action), false);
  }

  private static String cannot(String action, IOException cause) {
    return "the Raft log cannot " + action + " (" + cause.getMessage() + ")";
  }

  /** Whether the log is intact, so that the write can be retried. */
  public boolean isHarmless() {
    return harmless;
  }
}

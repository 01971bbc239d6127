package dev.waggle.manager.adapter.node;

/** Thrown if a data directory cannot be used. The message is one line for the operator. */
public final class DataDirectoryRefused extends RuntimeException {
  private static final long serialVersionUID = 1L;

  DataDirectoryRefused(String line) {
    super(line);
  }

  DataDirectoryRefused(String line, Throwable cause) {
    super(line, cause);
  }
}

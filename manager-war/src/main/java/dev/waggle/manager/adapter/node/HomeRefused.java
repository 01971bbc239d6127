package dev.waggle.manager.adapter.node;

/** Thrown if a data directory cannot be used. The message is one line for the operator. */
public final class HomeRefused extends RuntimeException {
  private static final long serialVersionUID = 1L;

  HomeRefused(String line) {
    super(line);
  }

  HomeRefused(String line, Throwable cause) {
    super(line, cause);
  }
}

package dev.waggle.manager.core.raft;

/** Raft cannot start; the message is one line that says why and what to do next. */
public sealed class RaftStartException extends RuntimeException permits DamagedLogException {
  private static final long serialVersionUID = 1L;

  public RaftStartException(String message) {
    super(message);
  }

  public RaftStartException(String message, Throwable cause) {
    super(message, cause);
  }

  /**
   * Refuses what a newer version has written.
   *
   * @param name of the file
   * @param highest the highest format that this version reads
   */
  public static void requireKnown(String name, int format, int highest) {
    if (format > highest) {
      throw new RaftStartException(
          ("the Raft file '%s' has format %d, this version reads up to %d:"
                  + " start the newer version again")
              .formatted(name, format, highest));
    }
  }
}

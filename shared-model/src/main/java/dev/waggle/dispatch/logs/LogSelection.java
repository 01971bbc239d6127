package dev.waggle.dispatch.logs;

/**
 * Which lines of a task a reader wants.
 *
 * @param sinceNanos none that is older, since 1970 by the node's clock
 * @param tail so many of the last that are there, or {@link #ALL}
 */
public record LogSelection(
    boolean stdout, boolean stderr, boolean follow, long sinceNanos, long tail) {
  public static final long ALL = -1;

  /** All lines from then on, unless they were not wanted before. */
  public LogSelection allSince(long nanos) {
    return new LogSelection(stdout, stderr, follow, Math.max(sinceNanos, nanos), ALL);
  }

  public LogSelection withoutFollow() {
    return new LogSelection(stdout, stderr, false, sinceNanos, tail);
  }
}

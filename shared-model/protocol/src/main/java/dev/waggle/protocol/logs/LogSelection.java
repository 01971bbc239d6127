package dev.waggle.protocol.logs;

/**
 * Selects lines of a task's log.
 *
 * @param sinceNanos skips older lines; nanoseconds since 1970 by the node's clock
 * @param tail how many of the last existing lines to return, or {@link #ALL}
 */
public record LogSelection(
    boolean stdout, boolean stderr, boolean follow, long sinceNanos, long tail) {
  public static final long ALL = -1;

  /** Returns a selection without tail, from the later of {@code nanos} and the current start. */
  public LogSelection allSince(long nanos) {
    return new LogSelection(stdout, stderr, follow, Math.max(sinceNanos, nanos), ALL);
  }

  public LogSelection withoutFollow() {
    return new LogSelection(stdout, stderr, false, sinceNanos, tail);
  }
}

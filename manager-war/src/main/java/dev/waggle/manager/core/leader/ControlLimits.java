package dev.waggle.manager.core.leader;

/**
 * The limits of the control plane.
 *
 * @param queuedCommands the maximum of waiting commands per lane; more are refused
 * @param commandsPerRound the maximum of commands in one round
 * @param entryTargetBytes the size at which a transaction is split. Changes are measured singly, so
 *     an entry of tasks, which share their strings, is less than half as large
 * @param entryLimitBytes the maximum size of an entry; a command that needs more is refused
 * @param answerWithinMillis the timeout for a waiting client
 * @param stepDownAfterMillis the leader steps down if a proposal has no outcome for this long
 * @param maxObjects the maximum of services, tasks and other objects that commands may create
 */
public record ControlLimits(
    int queuedCommands,
    int commandsPerRound,
    long entryTargetBytes,
    long entryLimitBytes,
    long answerWithinMillis,
    long stepDownAfterMillis,
    long maxObjects) {
  /** Heap reserved for the server, the log and requests in progress. */
  private static final long RESERVED_HEAP = 64L << 20;

  /** A service takes 2 KB, a task less. The rest is for the copies that a snapshot makes. */
  private static final long HEAP_PER_OBJECT = 5 * 1024;

  private static final long MIN_OBJECTS = 1_000;

  /** The production limits, without a limit on objects; see {@link #forHeap}. */
  public static final ControlLimits DEFAULT =
      new ControlLimits(4096, 256, 320 * 1024, 2 * 1024 * 1024, 5_000, 15_000, Long.MAX_VALUE);

  public ControlLimits {
    if (queuedCommands < 1 || commandsPerRound < 1) {
      throw new IllegalArgumentException("a plane that takes no command");
    }
    if (entryTargetBytes < 1 || entryLimitBytes < entryTargetBytes) {
      throw new IllegalArgumentException(
          "entry target " + entryTargetBytes + ", limit " + entryLimitBytes);
    }
    if (answerWithinMillis < 1 || stepDownAfterMillis < answerWithinMillis) {
      throw new IllegalArgumentException(
          "answer within " + answerWithinMillis + ", step down after " + stepDownAfterMillis);
    }
    if (maxObjects < 1) {
      throw new IllegalArgumentException("a plane that keeps nothing");
    }
  }

  /** Returns the production limits, with as many objects as fit into this maximum heap. */
  public static ControlLimits forHeap(long heapBytes) {
    long max = Math.max(MIN_OBJECTS, (heapBytes - RESERVED_HEAP) / HEAP_PER_OBJECT);
    return new ControlLimits(
        DEFAULT.queuedCommands,
        DEFAULT.commandsPerRound,
        DEFAULT.entryTargetBytes,
        DEFAULT.entryLimitBytes,
        DEFAULT.answerWithinMillis,
        DEFAULT.stepDownAfterMillis,
        max);
  }
}

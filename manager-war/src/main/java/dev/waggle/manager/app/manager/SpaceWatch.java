package dev.waggle.manager.app.manager;

import dev.waggle.manager.core.reading.monitor.LogCondition;
import dev.waggle.manager.core.reading.monitor.LogSpace;
import dev.waggle.node.DiskSpace;
import java.lang.System.Logger;
import java.lang.System.Logger.Level;
import java.nio.file.Path;
import java.util.List;
import java.util.Optional;

/**
 * Watches the disk of the data directory: warns before it is full, and says when to reopen a Raft
 * log that has stopped for lack of space. Thread-safe.
 */
public final class SpaceWatch {
  private static final Logger LOG = System.getLogger(SpaceWatch.class.getName());

  /** The maximum backoff, in polls. It is reset once the log has run for that many polls. */
  private static final int MAX_BACKOFF_POLLS = 12;

  /** Enough free bytes for the largest log entry. */
  private static final long MIN_FREE_BYTES = 4 << 20;

  private final Path data;
  private final CurrentManager current;
  private volatile Optional<String> warning = Optional.empty();
  private int stoppedPolls;
  private int runningPolls;
  private boolean hadRoom;

  public SpaceWatch(Path data, CurrentManager current) {
    this.data = data;
    this.current = current;
  }

  /**
   * To be called every few seconds.
   *
   * @return whether to close the log now, and open it again from disk
   */
  public synchronized boolean poll() {
    LogSpace space = current.condition().map(LogCondition::space).orElse(LogSpace.ENOUGH);
    warn(warningOf(space));
    if (space != LogSpace.EXHAUSTED) {
      hadRoom = false;
      runningPolls = Math.min(runningPolls + 1, MAX_BACKOFF_POLLS);
      stoppedPolls = runningPolls == MAX_BACKOFF_POLLS ? 0 : stoppedPolls;
      return false;
    }
    runningPolls = 0;
    stoppedPolls++;
    // Free bytes only trigger an earlier retry: they do not reflect quotas and inodes.
    boolean hasRoom = DiskSpace.free(data).orElse(0) >= MIN_FREE_BYTES;
    boolean freed = hasRoom && !hadRoom;
    hadRoom = hasRoom;
    return freed || Integer.bitCount(stoppedPolls) == 1 || stoppedPolls % MAX_BACKOFF_POLLS == 0;
  }

  private Optional<String> warningOf(LogSpace space) {
    if (space != LogSpace.ENOUGH) {
      return Optional.of(
          "The disk of %s is full. This manager has a reserve for only small changes, and stops when that is used up"
              .formatted(data));
    }
    return DiskSpace.isLow(data)
        ? Optional.of("The disk of %s is nearly full".formatted(data))
        : Optional.empty();
  }

  private void warn(Optional<String> problem) {
    Optional<String> message = problem.map(text -> text + ": " + DiskSpace.ADVICE + ".");
    if (!message.equals(warning)) {
      LOG.log(
          message.isPresent() ? Level.WARNING : Level.INFO,
          message.orElse("the disk of " + data + " has room again"));
    }
    warning = message;
  }

  /** For {@code docker info}. */
  public List<String> warnings() {
    return warning.stream().map(text -> "WARNING: " + text).toList();
  }
}

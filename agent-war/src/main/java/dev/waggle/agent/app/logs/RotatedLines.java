package dev.waggle.agent.app.logs;

import dev.waggle.agent.adapter.engine.TaskOutput;
import dev.waggle.agent.adapter.engine.TaskRef;
import dev.waggle.protocol.logs.LineSink;
import dev.waggle.protocol.logs.LogSelection;
import dev.waggle.protocol.logs.LogTime;
import java.io.IOException;
import java.time.Duration;
import java.util.Optional;

/**
 * Finds the gap that rotation has left at the start of a container's log. An engine does not say
 * what it has dropped, so this measures whether the log is as large as a rotated one.
 */
final class RotatedLines implements LineSink {
  /** What {@code json-file} adds to a line, rounded up. */
  private static final int LINE_OVERHEAD = 80;

  /** A log of one file starts empty again, so only a late first line hints at a gap. */
  private static final Duration LATE = Duration.ofMinutes(1);

  private long firstNanos = -1;
  private long size;

  private RotatedLines() {}

  /** Returns the time of the oldest line, if lines from {@code sinceNanos} up to it may be gone. */
  static Optional<Long> until(
      TaskOutput.Source engine, TaskRef task, long sinceNanos, Duration timeout)
      throws IOException {
    Optional<TaskOutput.Rotation> rotation = engine.rotation(task);
    if (rotation.isEmpty()) {
      return Optional.empty();
    }
    long full = rotation.get().keptBytes();
    long after =
        Math.max(sinceNanos, full > 0 ? 0 : LogTime.nanos(rotation.get().started().plus(LATE)));
    RotatedLines seen = new RotatedLines();
    LogSelection all = new LogSelection(true, true, false, 0, LogSelection.ALL);
    try (EngineLines lines = new EngineLines(engine, task, all, timeout, seen)) {
      for (boolean more = true; more; ) {
        more =
            lines.read() && (seen.firstNanos < 0 || (seen.firstNanos > after && seen.size < full));
      }
    }
    return seen.firstNanos > after && seen.size >= full
        ? Optional.of(seen.firstNanos)
        : Optional.empty();
  }

  @Override
  public void line(long nanos, boolean stderr, byte[] bytes, int from, int to) {
    if (firstNanos < 0) {
      firstNanos = nanos;
    }
    size += LINE_OVERHEAD;
    for (int i = from; i < to; i++) {
      size +=
          switch (bytes[i]) {
            case '"', '\\', '\t', '\r' -> 2;
            case '<', '>', '&' -> 6;
            default -> bytes[i] >= 0 && bytes[i] < ' ' ? 6 : 1;
          };
    }
  }
}

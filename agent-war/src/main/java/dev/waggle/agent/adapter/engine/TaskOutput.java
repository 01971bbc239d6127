package dev.waggle.agent.adapter.engine;

import dev.waggle.protocol.logs.LogSelection;
import java.io.Closeable;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.time.Instant;
import java.util.Optional;

/** A task's log stream for one reader. Reads never block, so one thread can read many tasks. */
public interface TaskOutput extends Closeable {
  /** Opens the log streams of tasks. Thread-safe. */
  @FunctionalInterface
  interface Source {
    /**
     * Opens a task's log, blocking on the engine. A task without a container gets {@link #none}.
     *
     * @return empty if the container is not started yet
     * @throws EngineFailure if the query to the engine fails
     */
    Optional<TaskOutput> output(TaskRef task, LogSelection selection) throws IOException;

    /** Empty if the task's log is not known to rotate. */
    default Optional<Rotation> rotation(TaskRef task) {
      return Optional.empty();
    }
  }

  /**
   * How an engine rotates a container's log.
   *
   * @param keptBytes the least that its files hold once it has dropped lines
   */
  record Rotation(Instant started, long keptBytes) {}

  /** Takes a line or a part of one; the last part ends with a newline. */
  @FunctionalInterface
  interface Sink {
    /**
     * @param nanos the timestamp, since the Unix epoch
     * @param text valid until this returns
     */
    void write(boolean stderr, long nanos, String details, ByteBuffer text) throws IOException;
  }

  /** The result of a read: it got data, no data is available now, or the log has ended. */
  enum ReadResult {
    DATA,
    IDLE,
    ENDED
  }

  /**
   * Passes some of the available output to {@code sink}.
   *
   * @throws IOException also if the stream is cut before the end of the log
   */
  ReadResult read(Sink sink) throws IOException;

  @Override
  default void close() throws IOException {}

  static TaskOutput none() {
    return _ -> ReadResult.ENDED;
  }
}

package dev.waggle.agent.adapter.engine;

import dev.waggle.protocol.logs.LogSelection;
import java.io.Closeable;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.util.Optional;

/** What a task has written, for one reader. It never waits, so one thread reads many tasks. */
public interface TaskOutput extends Closeable {
  /** Where the output of tasks is found. Shared between threads. */
  @FunctionalInterface
  interface Source {
    /**
     * Blocks while it asks the engine. A task without a container has {@link #none}.
     *
     * @return empty if the container is not started yet
     * @throws EngineFailure if the engine does not say
     */
    Optional<TaskOutput> output(TaskRef task, LogSelection selection) throws IOException;
  }

  /** Takes a line or a part of one; the last part ends with a newline. */
  @FunctionalInterface
  interface Sink {
    /**
     * @param nanos since 1970
     * @param text valid until this returns
     */
    void part(boolean stderr, long nanos, String details, ByteBuffer text) throws IOException;
  }

  /** What a read came to. */
  enum Flow {
    MOVED,
    IDLE,
    ENDED
  }

  /** Hands on some of what is there now. */
  Flow read(Sink sink) throws IOException;

  @Override
  default void close() throws IOException {}

  static TaskOutput none() {
    return sink -> Flow.ENDED;
  }
}

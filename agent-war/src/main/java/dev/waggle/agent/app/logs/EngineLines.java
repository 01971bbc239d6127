package dev.waggle.agent.app.logs;

import dev.waggle.agent.adapter.engine.EngineFailure;
import dev.waggle.agent.adapter.engine.TaskOutput;
import dev.waggle.agent.adapter.engine.TaskOutput.ReadResult;
import dev.waggle.agent.adapter.engine.TaskRef;
import dev.waggle.protocol.logs.LineSink;
import dev.waggle.protocol.logs.LogSelection;
import dev.waggle.protocol.logs.WholeLines;
import java.io.Closeable;
import java.io.IOException;
import java.time.Duration;

/** Reads a container's log in whole lines, and blocks while the engine sends none. */
final class EngineLines implements Closeable {
  private static final int MAX_PAUSE_MILLIS = 50;

  private final TaskOutput output;
  private final WholeLines lines;
  private final Duration timeout;

  /**
   * @param timeout the engine may scan a large file before it sends the first wanted line
   * @throws EngineFailure if the engine does not answer, here and in {@link #read}
   */
  EngineLines(
      TaskOutput.Source engine, TaskRef task, LogSelection which, Duration timeout, LineSink sink)
      throws IOException {
    this.output = engine.output(task, which).orElseGet(TaskOutput::none);
    this.lines = new WholeLines(sink);
    this.timeout = timeout;
  }

  /** Passes on the next few lines. Returns false at the end. */
  boolean read() throws IOException {
    long began = System.nanoTime();
    for (int pause = 1; ; pause = Math.min(2 * pause, MAX_PAUSE_MILLIS)) {
      ReadResult result = output.read((stderr, nanos, _, text) -> lines.add(stderr, nanos, text));
      if (result == ReadResult.ENDED) {
        lines.flush();
      }
      if (result != ReadResult.IDLE) {
        return result == ReadResult.DATA;
      }
      if (System.nanoTime() - began > timeout.toNanos()) {
        throw EngineFailure.temporary("the engine does not answer");
      }
      try {
        Thread.sleep(pause);
      } catch (InterruptedException e) {
        throw EngineFailure.interrupted(e);
      }
    }
  }

  void readAll() throws IOException {
    for (boolean more = true; more; ) {
      more = read();
    }
  }

  @Override
  public void close() throws IOException {
    output.close();
  }
}

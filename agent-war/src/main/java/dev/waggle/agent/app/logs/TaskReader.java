package dev.waggle.agent.app.logs;

import dev.waggle.agent.adapter.engine.EngineFailure;
import dev.waggle.agent.adapter.engine.TaskOutput;
import dev.waggle.agent.adapter.engine.TaskOutput.ReadResult;
import dev.waggle.agent.adapter.engine.TaskRef;
import dev.waggle.protocol.logs.LogFrame;
import dev.waggle.protocol.logs.LogSelection;
import java.io.Closeable;
import java.io.IOException;
import java.lang.System.Logger;
import java.lang.System.Logger.Level;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Objects;
import java.util.Optional;
import java.util.function.Consumer;
import java.util.function.LongSupplier;

/** Serves the log request for one task. When following, it waits for the task to start. */
final class TaskReader {
  private static final Logger LOG = System.getLogger(TaskReader.class.getName());
  private static final Duration FIRST_POLL = Duration.ofMillis(500);
  private static final Duration LONGEST_POLL = Duration.ofSeconds(10);

  /** The read timeout. The engine may scan a large file before it sends the first wanted line. */
  private static final Duration READ_TIMEOUT = Duration.ofMinutes(2);

  /** How long the engine may take to refill its socket buffer. */
  private static final Duration REFILL = Duration.ofMillis(100);

  private final TaskRef task;
  private final TaskOutput.Source source;
  private final Consumer<PendingLine> out;
  private final LongSupplier nanoTime;
  private final LineJoiner stdout;
  private final LineJoiner stderr;
  private LogSelection selection;
  private Optional<TaskOutput> output = Optional.empty();
  private long lastOutputNanos;
  private long pollNanos;
  private long busyUntilNanos;
  private boolean hadOutput = true;

  TaskReader(
      TaskRef task,
      LogSelection selection,
      TaskOutput.Source source,
      Path scratch,
      Consumer<PendingLine> out,
      LongSupplier nanoTime) {
    this.task = task;
    this.selection = selection;
    this.source = source;
    this.out = out;
    this.nanoTime = nanoTime;
    this.lastOutputNanos = nanoTime.getAsLong();
    this.pollNanos = lastOutputNanos;
    this.busyUntilNanos = lastOutputNanos;
    this.stdout = new LineJoiner(task.task(), LogFrame.Kind.STDOUT, scratch, out);
    this.stderr = new LineJoiner(task.task(), LogFrame.Kind.STDERR, scratch, out);
  }

  boolean follows() {
    return selection.follow();
  }

  /** Whether output is arriving in bulk, or the client waits for the end of the log. */
  boolean isBusy() {
    return !follows() || nanoTime.getAsLong() - busyUntilNanos < 0;
  }

  /** Whether this reader has caught up with a quiet task. */
  boolean isIdle() {
    return !hadOutput && !isBusy();
  }

  /** Sends the available lines, or the end marker once the log has ended. */
  ReadResult step() {
    String fault = "";
    try {
      boolean wasOpen = output.isPresent();
      ReadResult flow = wasOpen ? read(output.get()) : open();
      if (flow != ReadResult.ENDED) {
        if (hadOutput && flow == ReadResult.DATA && wasOpen) {
          busyUntilNanos = nanoTime.getAsLong() + REFILL.toNanos();
        }
        hadOutput = flow == ReadResult.DATA;
        return flow;
      }
      stdout.flush();
      stderr.flush();
    } catch (IOException | EngineFailure e) {
      fault = Objects.requireNonNullElse(e.getMessage(), e.toString());
    }
    out.accept(PendingLine.end(task.task(), fault));
    return ReadResult.ENDED;
  }

  private ReadResult open() throws IOException {
    long now = nanoTime.getAsLong();
    if (now - pollNanos < 0) {
      return ReadResult.IDLE;
    }
    output = source.output(task, selection);
    if (output.isPresent()) {
      lastOutputNanos = nanoTime.getAsLong();
      return ReadResult.DATA;
    }
    // Back off: a container whose start has failed never produces output.
    pollNanos =
        now
            + Math.clamp(
                (now - lastOutputNanos) / 10, FIRST_POLL.toNanos(), LONGEST_POLL.toNanos());
    selection = selection.allSince(0);
    return selection.follow() ? ReadResult.IDLE : ReadResult.ENDED;
  }

  private ReadResult read(TaskOutput from) throws IOException {
    ReadResult flow =
        from.read(
            (error, nanos, details, text) -> (error ? stderr : stdout).add(nanos, details, text));
    if (flow != ReadResult.IDLE) {
      lastOutputNanos = nanoTime.getAsLong();
    } else if (!selection.follow()
        && nanoTime.getAsLong() - lastOutputNanos > READ_TIMEOUT.toNanos()) {
      throw new IOException("the engine does not answer");
    }
    return flow;
  }

  void close() {
    for (Closeable part : List.of(stdout, stderr, output.orElseGet(TaskOutput::none))) {
      try {
        part.close();
      } catch (IOException e) {
        LOG.log(Level.DEBUG, "closing the output of a task: {0}", e.toString());
      }
    }
  }
}

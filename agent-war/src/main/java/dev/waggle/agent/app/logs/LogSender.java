package dev.waggle.agent.app.logs;

import dev.waggle.agent.adapter.engine.TaskOutput;
import dev.waggle.agent.adapter.engine.TaskOutput.ReadResult;
import dev.waggle.agent.adapter.engine.TaskRef;
import dev.waggle.agent.adapter.managerlink.IdleConnections;
import dev.waggle.model.id.NodeId;
import dev.waggle.protocol.logs.LogFrame;
import dev.waggle.protocol.logs.LogQuestion;
import java.io.BufferedOutputStream;
import java.io.IOException;
import java.io.OutputStream;
import java.io.UncheckedIOException;
import java.net.Socket;
import java.net.SocketTimeoutException;
import java.nio.ByteBuffer;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Deque;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.Semaphore;
import java.util.concurrent.TimeUnit;
import java.util.function.Consumer;

/**
 * The agent's side of {@code docker service logs}. One thread reads all tasks of a call in turn,
 * and blocks while the manager reads nothing. Shared between threads.
 */
public final class LogSender implements IdleConnections.Callee {
  /** The limit across all calls. Each reader holds a socket or two files, and 8 KB. */
  private static final int MAX_READERS = 4_000;

  /** The limit on open readers per call, not counting those for {@code --follow}. */
  private static final int READERS_PER_CALL = 8;

  /** Open readers per sorted call. Further logs are opened as these end. */
  private static final int SORTED_READERS = 500;

  private static final int POLL_MILLIS = 100;
  private static final int BUSY_PAUSE_MILLIS = 4;

  /** The total poll rate for idle readers, so that many followers cost latency, not CPU. */
  private static final int POLLS_PER_MILLI = 4;

  private static final Duration KEEP_ALIVE = Duration.ofSeconds(1);

  private final TaskOutput.Source source;
  private final Path scratch;
  private final Semaphore readerPermits = new Semaphore(MAX_READERS);

  /**
   * @param scratch a directory for long lines
   */
  public LogSender(TaskOutput.Source source, Path scratch) {
    this.source = source;
    this.scratch = scratch;
  }

  @Override
  public void answer(NodeId self, Socket call) throws IOException {
    LogCall logCall = new LogCall(self, call);
    try {
      logCall.run();
    } catch (UncheckedIOException e) {
      throw new IOException("the manager disconnected", e);
    } finally {
      logCall.readers.forEach(logCall::release);
      logCall.sorted.close();
    }
  }

  /** How often a quiet reader is polled. */
  private int quietPeriodMillis() {
    return Math.max(
        POLL_MILLIS, (MAX_READERS - readerPermits.availablePermits()) / POLLS_PER_MILLI);
  }

  private static long millisSince(long nanos) {
    return TimeUnit.NANOSECONDS.toMillis(System.nanoTime() - nanos);
  }

  private final class LogCall implements SortedLines.Readers {
    private final NodeId self;
    private final Socket call;
    private final OutputStream out;
    private final ByteBuffer received = ByteBuffer.allocate(64 * LogQuestion.BYTES);
    private final Deque<LogQuestion> questions = new ArrayDeque<>();
    private final List<TaskReader> readers = new ArrayList<>();
    private final SortedLines sorted = new SortedLines(this, this::send);
    private long aliveNanos = System.nanoTime();
    private long allPolledNanos = System.nanoTime();

    LogCall(NodeId self, Socket call) throws IOException {
      this.self = self;
      this.call = call;
      this.out = new BufferedOutputStream(call.getOutputStream(), LogFrame.TEXT_BYTES);
    }

    /** The pause between polls doubles while no reader is busy, up to the quiet period. */
    void run() throws IOException {
      int pause = 1;
      while (receiveRequests(pause)) {
        int period = quietPeriodMillis();
        pause = Math.min(2 * pause, period);
        boolean includeIdle = pause == period || millisSince(allPolledNanos) >= period;
        if (pollWhileBusy(includeIdle)) {
          pause = BUSY_PAUSE_MILLIS;
        }
        sendKeepAlive();
        out.flush();
      }
    }

    /**
     * Polls the readers until none has output or {@link #POLL_MILLIS} has passed.
     *
     * @param includeIdle whether the first round polls the quiet readers, too
     * @return whether more output is expected soon
     */
    private boolean pollWhileBusy(boolean includeIdle) {
      long began = System.nanoTime();
      if (includeIdle) {
        allPolledNanos = began;
      }
      boolean busy = false;
      boolean hadOutput = pollOnce(includeIdle);
      while (hadOutput) {
        busy =
            busy
                || sorted.isBusy()
                || !questions.isEmpty()
                || readers.stream().anyMatch(TaskReader::isBusy);
        hadOutput = millisSince(began) < POLL_MILLIS && pollOnce(false);
      }
      return busy;
    }

    /** Waits up to {@code millis} for log requests. Returns false if the manager has hung up. */
    private boolean receiveRequests(int millis) throws IOException {
      call.setSoTimeout(millis);
      try {
        int read =
            call.getInputStream().read(received.array(), received.position(), received.remaining());
        if (read < 0) {
          return false;
        }
        received.position(received.position() + read).flip();
      } catch (SocketTimeoutException _) {
        return true;
      }
      while (received.remaining() >= LogQuestion.BYTES) {
        LogQuestion question = LogQuestion.decode(received);
        if (question.order() == LogQuestion.Order.ANY) {
          questions.add(question);
        } else {
          sorted.add(question);
        }
      }
      received.compact();
      return true;
    }

    /** Polls all readers once, or only the active ones. Returns false if none had output. */
    private boolean pollOnce(boolean includeIdle) {
      while (!questions.isEmpty()
          && readers.stream().filter(it -> !it.follows()).count() < READERS_PER_CALL) {
        open(questions.removeFirst(), line -> line.sendTo(this::send)).ifPresent(readers::add);
      }
      boolean hadOutput = sorted.step(this::sendKeepAlive);
      for (TaskReader reader : List.copyOf(readers)) {
        ReadResult flow = includeIdle || !reader.isIdle() ? reader.step() : ReadResult.IDLE;
        hadOutput |= flow != ReadResult.IDLE;
        if (flow == ReadResult.ENDED) {
          readers.remove(reader);
          release(reader);
        }
        sendKeepAlive();
      }
      return hadOutput;
    }

    /** Sorting uses at most half of the node's readers, to leave room for other clients. */
    @Override
    public boolean mayOpenAnother(int open) {
      return open < READERS_PER_CALL
          || (open < SORTED_READERS && readerPermits.availablePermits() > MAX_READERS / 2);
    }

    @Override
    public Optional<TaskReader> open(LogQuestion question, Consumer<PendingLine> lines) {
      if (readerPermits.tryAcquire()) {
        TaskRef task = new TaskRef(self, question.task());
        return Optional.of(
            new TaskReader(task, question.selection(), source, scratch, lines, System::nanoTime));
      }
      send(
          LogFrame.end(
              question.task(),
              "its node already streams " + MAX_READERS + " logs: close some log clients"));
      return Optional.empty();
    }

    @Override
    public void release(TaskReader reader) {
      reader.close();
      readerPermits.release();
    }

    private void sendKeepAlive() {
      if (System.nanoTime() - aliveNanos > KEEP_ALIVE.toNanos()) {
        aliveNanos = System.nanoTime();
        send(LogFrame.alive());
        try {
          out.flush();
        } catch (IOException e) {
          throw new UncheckedIOException(e);
        }
      }
    }

    private void send(LogFrame logFrame) {
      try {
        out.write(logFrame.encoded());
      } catch (IOException e) {
        throw new UncheckedIOException(e);
      }
    }
  }
}

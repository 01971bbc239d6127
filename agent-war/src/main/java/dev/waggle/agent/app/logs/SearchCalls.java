package dev.waggle.agent.app.logs;

import dev.waggle.agent.adapter.engine.TaskOutput;
import dev.waggle.agent.adapter.managerlink.IdleConnections;
import dev.waggle.json.EngineJson;
import dev.waggle.model.id.NodeId;
import dev.waggle.node.Threads;
import dev.waggle.protocol.data.DataFrame;
import dev.waggle.protocol.logs.LogSearch;
import dev.waggle.protocol.logs.SearchFrame;
import dev.waggle.protocol.logs.SearchFrame.Kind;
import java.io.BufferedOutputStream;
import java.io.DataInputStream;
import java.io.IOException;
import java.io.OutputStream;
import java.net.ProtocolException;
import java.net.Socket;
import java.time.Duration;
import java.util.Collection;
import java.util.List;
import java.util.concurrent.Semaphore;
import java.util.concurrent.locks.Lock;
import java.util.concurrent.locks.ReentrantLock;

/** Answers the managers' searches in this node's logs. Thread-safe. */
public final class SearchCalls implements IdleConnections.Callee {
  private static final int MAX_AT_ONCE = 32;
  private static final int QUERY_TIMEOUT_MILLIS = 5_000;
  private static final long KEEP_ALIVE_MILLIS = 1_000;

  /** After this without progress the disk hangs. Keep-alives end, so that the client goes on. */
  private static final Duration STALL = NodeSearch.ENGINE_TIMEOUT.plusSeconds(30);

  private final LogKeeper keeper;
  private final TaskOutput.Source engine;
  private final Semaphore permits = new Semaphore(MAX_AT_ONCE);
  private final Lock turn = new ReentrantLock(true);

  public SearchCalls(LogKeeper keeper, TaskOutput.Source engine) {
    this.keeper = keeper;
    this.engine = engine;
  }

  @Override
  public void answer(NodeId self, Socket call) throws IOException {
    call.setSoTimeout(QUERY_TIMEOUT_MILLIS);
    DataInputStream in = new DataInputStream(call.getInputStream());
    int length = in.readInt();
    if (length < 0 || length > DataFrame.MAX_BYTES) {
      throw new ProtocolException("a search of " + length + " bytes");
    }
    LogSearch search = EngineJson.log().fromJson(in.readNBytes(length), LogSearch.class);
    Answer answer = new Answer(call.getOutputStream());
    Thread keepAlive = Threads.daemon("waggle-agent-search", answer::keepAlive);
    keepAlive.start();
    try {
      for (String warning : run(self, search, answer)) {
        answer.send(SearchFrame.of(Kind.WARNING, warning));
      }
    } finally {
      keepAlive.interrupt();
    }
    answer.sendNow(Kind.END);
    call.setSoTimeout(0);
    in.read(); // the manager closes first, when it has read all
  }

  private Collection<String> run(NodeId self, LogSearch search, Answer answer) throws IOException {
    if (!permits.tryAcquire()) {
      return List.of(
          "serves %s searches already, so its lines are missing: try again".formatted(MAX_AT_ONCE));
    }
    try {
      return new NodeSearch(self, search, keeper, engine, turn, answer).run();
    } finally {
      permits.release();
    }
  }

  private static final class Answer implements NodeSearch.Output {
    private final OutputStream out;
    private volatile long progressNanos = System.nanoTime();
    private volatile boolean isClosed;

    Answer(OutputStream call) {
      out = new BufferedOutputStream(call, 16 << 10);
    }

    @Override
    public synchronized void send(SearchFrame frame) throws IOException {
      out.write(frame.encoded());
    }

    synchronized void sendNow(Kind kind) throws IOException {
      send(SearchFrame.of(kind, ""));
      out.flush();
    }

    @Override
    public void onProgress() throws IOException {
      progressNanos = System.nanoTime();
      if (isClosed) {
        throw new IOException("the manager disconnected");
      }
    }

    /** Has a thread of its own, because a search may be long between two lines. */
    void keepAlive() {
      try {
        while (!isClosed) {
          Thread.sleep(KEEP_ALIVE_MILLIS);
          if (System.nanoTime() - progressNanos < STALL.toNanos()) {
            sendNow(Kind.ALIVE);
          }
        }
      } catch (IOException | InterruptedException _) {
        isClosed = true;
      }
    }
  }
}

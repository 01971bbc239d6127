package dev.waggle.agent.adapter.managerlink;

import com.sun.net.httpserver.HttpExchange;
import com.sun.net.httpserver.HttpServer;
import dev.waggle.json.EngineJson;
import dev.waggle.model.id.NodeId;
import dev.waggle.model.meta.FrozenText;
import dev.waggle.protocol.AgentMessage;
import dev.waggle.protocol.AgentMessage.Heartbeat;
import dev.waggle.protocol.AgentMessage.Hello;
import dev.waggle.protocol.AgentMessage.Statuses;
import dev.waggle.protocol.ManagerAddress;
import dev.waggle.protocol.ManagerMessage;
import dev.waggle.protocol.SessionId;
import java.io.IOException;
import java.io.OutputStream;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.nio.charset.StandardCharsets;
import java.time.Duration;
import java.util.List;
import java.util.Optional;
import java.util.OptionalLong;
import java.util.concurrent.BlockingQueue;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.concurrent.LinkedBlockingQueue;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.concurrent.locks.LockSupport;

/** A fake manager for an agent to connect to. It sends the messages that the test queues. */
public final class TestManager implements AutoCloseable {
  /** Marks the end of {@link #stream}. */
  private static final ManagerMessage END = new ManagerMessage.KeepAlive(-1);

  public final List<Hello> hellos = new CopyOnWriteArrayList<>();
  public final List<Heartbeat> heartbeats = new CopyOnWriteArrayList<>();
  public final List<Statuses> reports = new CopyOnWriteArrayList<>();
  public final List<String> relayed = new CopyOnWriteArrayList<>();

  private final NodeId node;
  private final HttpServer server;
  private final ExecutorService threads = Executors.newCachedThreadPool();
  private final AtomicInteger sessions = new AtomicInteger();
  private volatile BlockingQueue<ManagerMessage> stream = new LinkedBlockingQueue<>();
  private volatile Optional<ManagerAddress> leader = Optional.empty();
  private volatile OptionalLong laterEpoch = OptionalLong.empty();
  private volatile Duration heartbeatDelay = Duration.ZERO;
  private volatile boolean silent;
  private volatile boolean refusing;
  private volatile boolean refusingKey;

  public TestManager(char name) throws IOException {
    node = new NodeId(String.valueOf(name).repeat(25));
    server = HttpServer.create(new InetSocketAddress(InetAddress.getLoopbackAddress(), 0), 0);
    server.createContext("/waggle/v1/agent/", this::serve);
    server.setExecutor(threads);
    server.start();
  }

  public ManagerAddress address() {
    return new ManagerAddress(node, "127.0.0.1:" + server.getAddress().getPort());
  }

  /** Puts a message onto the stream of the current session. */
  public void send(ManagerMessage message) {
    stream.add(message);
  }

  /** Ends the session: its further requests get 404. */
  public void endSession() {
    sessions.incrementAndGet();
    stream.add(END);
  }

  /** Redirects new sessions to this leader. */
  public void redirectTo(ManagerAddress other) {
    leader = Optional.of(other);
  }

  /** Refuses new sessions with the answer that the swarm is in this later epoch. */
  public void answerFromLaterEpoch(long epoch) {
    laterEpoch = OptionalLong.of(epoch);
  }

  /** Sets whether the streams drop all messages, including keep-alives. */
  public void fallSilent(boolean nowSilent) {
    silent = nowSilent;
  }

  /** Sets whether every request is refused as if the node's key were not listed. */
  public void refuseKey(boolean nowRefusing) {
    refusingKey = nowRefusing;
  }

  /** Sets whether status reports are refused with 503. */
  public void refuseReports(boolean nowRefusing) {
    refusing = nowRefusing;
  }

  @Override
  public void close() {
    server.stop(0);
    threads.shutdownNow();
  }

  void answerHeartbeatsAfter(Duration delay) {
    heartbeatDelay = delay;
  }

  private SessionId session() {
    return new SessionId("%025d".formatted(sessions.get()));
  }

  private void serve(HttpExchange exchange) throws IOException {
    try (exchange) {
      if (refusingKey) {
        byte[] why = FrozenText.UNLISTED_KEY.text().getBytes(StandardCharsets.UTF_8);
        exchange.sendResponseHeaders(503, why.length);
        exchange.getResponseBody().write(why);
        return;
      }
      String path = exchange.getRequestURI().getPath().substring("/waggle/v1/agent/".length());
      Optional.ofNullable(exchange.getRequestHeaders().getFirst("X-Waggle-Relay"))
          .ifPresent(_ -> relayed.add(path));
      if (path.equals("session")) {
        open(exchange);
      } else if (!path.startsWith("session/" + session() + "/")) {
        answer(exchange, 404, Optional.empty());
      } else if (path.endsWith("/assignments")) {
        streamAssignments(exchange);
      } else if (path.endsWith("/heartbeat")) {
        heartbeats.add((Heartbeat) read(exchange));
        LockSupport.parkNanos(heartbeatDelay.toNanos());
        answer(exchange, 200, Optional.empty());
      } else if (refusing) {
        answer(exchange, 503, Optional.empty());
      } else {
        reports.add((Statuses) read(exchange));
        answer(exchange, 200, Optional.empty());
      }
    }
  }

  private void open(HttpExchange exchange) throws IOException {
    Hello hello = (Hello) read(exchange);
    boolean relay = exchange.getRequestHeaders().containsKey("X-Waggle-Relay");
    if (leader.filter(other -> !other.equals(address())).isPresent() && !relay) {
      answer(exchange, 421, Optional.of(new ManagerMessage.NotLeader(leader.get())));
      return;
    }
    if (laterEpoch.isPresent()) {
      answer(exchange, 200, Optional.of(new ManagerMessage.LaterLife(laterEpoch.getAsLong())));
      return;
    }
    sessions.incrementAndGet();
    stream = new LinkedBlockingQueue<>();
    hellos.add(hello);
    answer(
        exchange,
        200,
        Optional.of(
            new ManagerMessage.SessionStarted(
                AgentMessage.FORMAT,
                session(),
                Duration.ofMillis(100),
                List.of(address()),
                Optional.empty(),
                false)));
  }

  private void streamAssignments(HttpExchange exchange) throws IOException {
    exchange.getResponseHeaders().set("Content-Type", "text/event-stream");
    exchange.sendResponseHeaders(200, 0);
    BlockingQueue<ManagerMessage> mine = stream;
    OutputStream out = exchange.getResponseBody();
    try {
      out.flush(); // newer JDKs buffer the headers, so a silent stream would never begin
      while (true) {
        ManagerMessage next = mine.poll(500, TimeUnit.MILLISECONDS);
        if (next == END) {
          return;
        }
        if (!silent) {
          ManagerMessage said = next == null ? new ManagerMessage.KeepAlive(0) : next;
          String json =
              new String(
                  EngineJson.log().toJsonBytes(said, ManagerMessage.class), StandardCharsets.UTF_8);
          out.write(("data: " + json + "\n\n").getBytes(StandardCharsets.UTF_8));
          out.flush();
        }
      }
    } catch (InterruptedException _) {
      Thread.currentThread().interrupt();
    }
  }

  private static AgentMessage read(HttpExchange exchange) throws IOException {
    return EngineJson.log().fromJson(exchange.getRequestBody().readAllBytes(), AgentMessage.class);
  }

  private static void answer(HttpExchange exchange, int status, Optional<ManagerMessage> message)
      throws IOException {
    byte[] body =
        message.map(m -> EngineJson.log().toJsonBytes(m, ManagerMessage.class)).orElse(new byte[0]);
    exchange.getResponseHeaders().set("Content-Type", "application/json");
    exchange.sendResponseHeaders(status, body.length == 0 ? -1 : body.length);
    exchange.getResponseBody().write(body);
  }
}

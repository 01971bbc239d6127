package dev.waggle.manager.app;

import static java.nio.charset.StandardCharsets.UTF_8;

import com.sun.net.httpserver.HttpExchange;
import com.sun.net.httpserver.HttpServer;
import dev.waggle.json.EngineJson;
import dev.waggle.manager.core.commands.image.ImageChange;
import dev.waggle.manager.core.membership.backup.BackupService;
import dev.waggle.manager.core.membership.cluster.Admission;
import dev.waggle.manager.core.state.Rejection;
import dev.waggle.manager.core.state.Rejection.ByEngine;
import dev.waggle.manager.core.state.Rejection.EngineKind;
import dev.waggle.manager.core.state.decision.Proposals;
import dev.waggle.manager.core.state.decision.RejectedException;
import dev.waggle.model.id.NodeId;
import dev.waggle.protocol.AddressChange;
import dev.waggle.protocol.Followed;
import dev.waggle.protocol.JoinRequest;
import dev.waggle.protocol.RenewRequest;
import java.io.IOException;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.time.Duration;
import java.util.Optional;
import java.util.Queue;
import java.util.concurrent.ConcurrentLinkedQueue;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;

/** A fake application server with only the node-to-node routes, not the user API. */
final class LoopbackServer implements AutoCloseable {
  private static final EngineJson JSON = EngineJson.log();

  private final HttpServer server;
  private final ExecutorService threads = Executors.newCachedThreadPool();
  private volatile Admission admission;
  private volatile BackupService backups;
  private volatile Proposals proposals;

  private final Queue<Fault> faults = new ConcurrentLinkedQueue<>();

  private volatile Duration delay = Duration.ZERO;

  private record Fault(String path, int status, String message) {}

  LoopbackServer() throws IOException {
    server = HttpServer.create(new InetSocketAddress(InetAddress.getLoopbackAddress(), 0), 100);
    server.setExecutor(threads);
    server.createContext("/", this::handle);
    server.start();
  }

  void serve(Admission by, BackupService backupService, Proposals manager) {
    proposals = manager;
    backups = backupService;
    admission = by;
  }

  int port() {
    return server.getAddress().getPort();
  }

  /** Fails the next request for this path with this error, without executing it. */
  void failOnce(String path, int status, String message) {
    faults.add(new Fault(path, status, message));
  }

  /** Delays each further response. */
  void slowDown(Duration each) {
    delay = each;
  }

  private void handle(HttpExchange exchange) throws IOException {
    try {
      Thread.sleep(delay.toMillis());
    } catch (InterruptedException e) {
      throw new IOException("the server is closed", e);
    }
    byte[] body = exchange.getRequestBody().readAllBytes();
    Fault fault = faults.peek();
    if (fault != null
        && fault.path().equals(exchange.getRequestURI().getPath())
        && faults.remove(fault)) {
      send(exchange, fault.status(), refusal(fault.message()));
      return;
    }
    try {
      send(exchange, 200, answer(exchange, body));
    } catch (RejectedException e) {
      send(exchange, status(e.rejection()), refusal(e.rejection().message()));
    } catch (RuntimeException e) {
      send(exchange, 500, refusal(e.toString()));
    }
  }

  private byte[] answer(HttpExchange exchange, byte[] body) {
    String peer = String.valueOf(exchange.getRequestHeaders().getFirst("X-Waggle-Peer"));
    switch (exchange.getRequestURI().getPath()) {
      case "/_ping":
        return "OK".getBytes(UTF_8);
      case "/waggle/v1/images/changes":
        return EngineJson.api()
            .toJsonBytes(
                EngineJson.api()
                    .fromJson(body, ImageChange.RequestBody.class)
                    .change()
                    .commit(proposals));
      case "/waggle/v1/ca":
        return JSON.toJsonBytes(admission.root());
      case "/waggle/v1/join":
        return JSON.toJsonBytes(admission.join(decoded(body, JoinRequest.class), peer));
      case "/waggle/v1/renew":
        return JSON.toJsonBytes(
            admission.renew(caller(exchange), decoded(body, RenewRequest.class)));
      case "/waggle/v1/seat/take":
        admission.joinVoters(caller(exchange));
        return new byte[0];
      case "/waggle/v1/seat/leave":
        admission.leaveVoters(caller(exchange));
        return new byte[0];
      case "/waggle/v1/seat/address":
        admission.updateAddresses(caller(exchange), decoded(body, AddressChange.class));
        return new byte[0];
      case "/waggle/v1/raft/epoch":
        return JSON.toJsonBytes(admission.epochStatus(Optional.of(caller(exchange))));
      case "/waggle/v1/followed":
        if (body.length == 0) {
          return JSON.toJsonBytes(backups.followed());
        }
        backups.follow(decoded(body, Followed.Call.class));
        return new byte[0];
      default:
        throw new RejectedException(new ByEngine(EngineKind.NOT_FOUND, "page not found"));
    }
  }

  /** Returns the calling node or, if forwarded, the original one, as the gate's filter does. */
  private static NodeId caller(HttpExchange exchange) {
    String forwarded = exchange.getRequestHeaders().getFirst("X-Waggle-Forwarded-For");
    String caller =
        forwarded != null && forwarded.startsWith("node ")
            ? forwarded
            : exchange.getRequestHeaders().getFirst("X-Waggle-Caller");
    return new NodeId(caller.split(" ")[1]);
  }

  private static <T> T decoded(byte[] body, Class<T> type) {
    try {
      return JSON.fromJson(body, type);
    } catch (dev.waggle.json.MalformedJsonException e) {
      throw new IllegalArgumentException(e);
    }
  }

  private static byte[] refusal(String message) {
    return ("{\"message\":\"" + message.replace('"', '\'') + "\"}").getBytes(UTF_8);
  }

  private static int status(Rejection rejection) {
    boolean unavailable =
        rejection instanceof ByEngine engine && engine.kind() == EngineKind.UNAVAILABLE
            || rejection instanceof Rejection.ByStore store
                && store.code() == Rejection.StoreCode.UNAVAILABLE;
    boolean conflict = rejection instanceof ByEngine engine && engine.kind() == EngineKind.CONFLICT;
    return unavailable ? 503 : conflict ? 409 : 400;
  }

  private static void send(HttpExchange exchange, int status, byte[] body) throws IOException {
    exchange.sendResponseHeaders(status, body.length == 0 ? -1 : body.length);
    exchange.getResponseBody().write(body);
    exchange.close();
  }

  @Override
  public void close() {
    server.stop(0);
    threads.shutdownNow();
  }
}

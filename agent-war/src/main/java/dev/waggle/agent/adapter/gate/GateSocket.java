package dev.waggle.agent.adapter.gate;

import dev.waggle.json.EngineJson;
import dev.waggle.node.ConnectionThreads;
import dev.waggle.node.SocketReserve;
import dev.waggle.node.http.HttpHead;
import dev.waggle.node.http.HttpReader;
import java.io.IOException;
import java.io.OutputStream;
import java.lang.System.Logger;
import java.lang.System.Logger.Level;
import java.net.StandardProtocolFamily;
import java.net.UnixDomainSocketAddress;
import java.nio.channels.Channels;
import java.nio.channels.ServerSocketChannel;
import java.nio.channels.SocketChannel;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.attribute.PosixFilePermissions;
import java.util.Map;

/**
 * The agent's HTTP server on a unix socket. Its only client is the gate, the node's API proxy. Each
 * request has a thread, and may block.
 */
public final class GateSocket implements AutoCloseable {
  private static final Logger LOG = System.getLogger(GateSocket.class.getName());
  private static final int MAX_BODY_BYTES = 100_000;
  private static final int MAX_CONCURRENT = 48;
  private static final int BACKLOG = 1_024;

  private final ServerSocketChannel server;
  private final Path path;
  private final Map<String, Endpoint> endpoints;
  private final ConnectionThreads threads =
      new ConnectionThreads("waggle-gate-request", MAX_CONCURRENT);

  /** Handles the requests for one path. */
  @FunctionalInterface
  public interface Endpoint {
    Answer answer(byte[] body) throws InterruptedException;
  }

  /** An HTTP status and a body that is sent as JSON. */
  public record Answer(int status, Object body) {
    public static Answer ok(Object body) {
      return new Answer(200, body);
    }

    /** Returns an error in Docker's format, so that the gate can pass it to its client. */
    public static Answer error(int status, String message) {
      return new Answer(status, Map.of("message", message));
    }
  }

  /** Listens at once. A socket that an earlier process has left is replaced. */
  public GateSocket(Path path, Map<String, Endpoint> endpoints) throws IOException {
    this.path = path;
    this.endpoints = Map.copyOf(endpoints);
    Files.deleteIfExists(path);
    server = ServerSocketChannel.open(StandardProtocolFamily.UNIX);
    try {
      SocketReserve.bind(() -> server.bind(UnixDomainSocketAddress.of(path), BACKLOG));
      Files.setPosixFilePermissions(path, PosixFilePermissions.fromString("rw-------"));
    } catch (IOException e) {
      server.close();
      throw e;
    }
    threads.serve(server, this::serve);
  }

  @Override
  public void close() {
    threads.close();
    try {
      server.close();
      Files.deleteIfExists(path);
    } catch (IOException e) {
      LOG.log(Level.DEBUG, "cannot remove {0}: {1}", path, e.toString());
    }
  }

  private void serve(SocketChannel client) throws IOException, InterruptedException {
    Answer answer = answer(HttpReader.ofRequest(Channels.newInputStream(client)::read));
    byte[] json = EngineJson.log().toJsonBytes(answer.body());
    OutputStream out = Channels.newOutputStream(client);
    out.write(HttpHead.response(answer.status(), json.length).bytes());
    out.write(json);
  }

  private Answer answer(HttpReader request) throws IOException, InterruptedException {
    HttpHead head = request.awaitHead();
    Endpoint endpoint = head.method().equals("POST") ? endpoints.get(head.target()) : null;
    if (endpoint == null) {
      return Answer.error(404, "page not found");
    }
    byte[] body = request.readNBytes(MAX_BODY_BYTES);
    if (request.read() >= 0) {
      return Answer.error(413, "the request is larger than " + MAX_BODY_BYTES + " bytes");
    }
    try {
      return endpoint.answer(body);
    } catch (RuntimeException e) {
      LOG.log(Level.ERROR, "internal error in a request of the gate", e);
      return Answer.error(500, "internal error on this node: " + e);
    }
  }
}

package dev.waggle.manager.app.manager;

import dev.waggle.manager.adapter.node.Addressing;
import dev.waggle.node.HttpAnswer;
import dev.waggle.node.HttpCalls;
import java.io.IOException;
import java.net.InetSocketAddress;
import java.net.Socket;
import java.net.URI;
import java.net.http.HttpRequest;
import java.nio.channels.SocketChannel;
import java.time.Duration;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.function.Supplier;
import javax.net.ssl.SSLContext;

/**
 * The client for other managers' cluster ports: HTTP/1.1 over mutual TLS 1.3. Connections are
 * reused until the node's certificate changes. Thread-safe.
 */
public final class PeerHttp {
  private static final Duration CONNECT_TIMEOUT = Duration.ofSeconds(2);

  private final Supplier<Optional<SSLContext>> tls;
  private Optional<SSLContext> clientTls = Optional.empty();
  private Optional<HttpCalls> client = Optional.empty();

  /**
   * @param tls the client context with this node's certificate; empty while it has none
   */
  public PeerHttp(Supplier<Optional<SSLContext>> tls) {
    this.tls = tls;
  }

  /**
   * Sends the request and waits for the response; empty if this node has no certificate.
   *
   * @param request has the method and the body; this call sets its URI
   * @throws IOException if the other manager does not answer
   */
  public Optional<HttpAnswer> send(
      String address, String path, Duration timeout, HttpRequest.Builder request)
      throws IOException, InterruptedException {
    Optional<HttpCalls> current = client();
    HttpRequest built = request.uri(URI.create("https://" + address + path)).build();
    return current.isEmpty() ? Optional.empty() : Optional.of(current.get().send(built, timeout));
  }

  /** Sends a GET without blocking; fails if this node has no certificate. */
  public CompletableFuture<HttpAnswer> get(String address, String path, Duration timeout) {
    HttpRequest request = HttpRequest.newBuilder(URI.create("https://" + address + path)).build();
    return client()
        .map(current -> current.sendAsync(request, timeout).thenApply(HttpCalls.Response::answer))
        .orElseGet(() -> CompletableFuture.failedFuture(new IOException("no certificate")));
  }

  /**
   * Opens a connection for a long transfer. An interrupt closes it, and a read waits at most {@code
   * silence}.
   */
  public Socket connect(String address, Duration silence) throws IOException {
    SSLContext context = tls.get().orElseThrow(() -> new IOException("no certificate"));
    InetSocketAddress peer = Addressing.socketAddress(address);
    Socket plain = SocketChannel.open().socket();
    try {
      plain.connect(peer, (int) CONNECT_TIMEOUT.toMillis());
      plain.setSoTimeout((int) silence.toMillis());
      plain.setTcpNoDelay(true);
      return context
          .getSocketFactory()
          .createSocket(plain, peer.getHostString(), peer.getPort(), true);
    } catch (IOException | RuntimeException e) {
      plain.close();
      throw e;
    }
  }

  private synchronized Optional<HttpCalls> client() {
    Optional<SSLContext> current = tls.get();
    if (!current.equals(clientTls)) {
      clientTls = current;
      client = current.map(_ -> new HttpCalls(current, CONNECT_TIMEOUT, HttpCalls.MAX_BYTES));
    }
    return client;
  }
}

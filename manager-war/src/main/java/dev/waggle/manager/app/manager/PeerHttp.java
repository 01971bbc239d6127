package dev.waggle.manager.app.manager;

import dev.waggle.node.HttpAnswer;
import dev.waggle.node.HttpCalls;
import java.io.IOException;
import java.net.URI;
import java.net.http.HttpRequest;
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
  private static final Duration CONNECT = Duration.ofSeconds(2);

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
  public Optional<HttpAnswer> ask(
      String address, String path, Duration limit, HttpRequest.Builder request)
      throws IOException, InterruptedException {
    Optional<HttpCalls> now = client();
    HttpRequest whole = request.uri(URI.create("https://" + address + path)).build();
    return now.isEmpty() ? Optional.empty() : Optional.of(now.get().send(whole, limit));
  }

  /** Sends a GET without blocking; fails if this node has no certificate. */
  CompletableFuture<HttpAnswer> get(String address, String path, Duration limit) {
    HttpRequest request = HttpRequest.newBuilder(URI.create("https://" + address + path)).build();
    return client()
        .map(now -> now.sendAsync(request, limit).thenApply(HttpCalls.Response::answer))
        .orElseGet(() -> CompletableFuture.failedFuture(new IOException("no certificate")));
  }

  private synchronized Optional<HttpCalls> client() {
    Optional<SSLContext> now = tls.get();
    if (!now.equals(clientTls)) {
      clientTls = now;
      client = now.map(context -> new HttpCalls(now, CONNECT, HttpCalls.MAX_BYTES));
    }
    return client;
  }
}

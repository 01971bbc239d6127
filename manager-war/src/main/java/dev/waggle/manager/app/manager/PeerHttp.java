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
 * How managers talk to each other's cluster ports: HTTP/1.1 over TLS 1.3 with both certificates.
 * One client as long as the node's certificate stays. Shared by several threads.
 */
public final class PeerHttp {
  private static final Duration CONNECT = Duration.ofSeconds(2);

  private final Supplier<Optional<SSLContext>> tls;
  private Optional<SSLContext> clientTls = Optional.empty();
  private Optional<HttpCalls> client = Optional.empty();

  /**
   * @param tls this node's certificate, towards managers; empty while it has none
   */
  public PeerHttp(Supplier<Optional<SSLContext>> tls) {
    this.tls = tls;
  }

  /**
   * The answer; empty if this node has no certificate.
   *
   * @param request method and body; the rest is said here
   * @throws IOException if the other manager does not answer
   */
  public Optional<HttpAnswer> ask(
      String address, String path, Duration limit, HttpRequest.Builder request)
      throws IOException, InterruptedException {
    Optional<HttpCalls> now = client();
    HttpRequest whole = request.uri(URI.create("https://" + address + path)).build();
    return now.isEmpty() ? Optional.empty() : Optional.of(now.get().send(whole, limit));
  }

  /** The answer to a GET, without a thread that waits; fails if this node has no certificate. */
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
      client = now.map(context -> new HttpCalls(now, CONNECT, HttpCalls.MOST_BYTES));
    }
    return client;
  }
}

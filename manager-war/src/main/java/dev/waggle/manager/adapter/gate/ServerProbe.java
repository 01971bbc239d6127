package dev.waggle.manager.adapter.gate;

import dev.waggle.manager.adapter.gate.access.Caller;
import dev.waggle.manager.adapter.gate.access.GateSecret;
import dev.waggle.manager.adapter.gate.listener.GateException;
import dev.waggle.manager.adapter.gate.upstream.LocalServer;
import dev.waggle.node.HttpCalls;
import dev.waggle.protocol.Headers;
import io.netty.util.concurrent.EventExecutor;
import java.io.IOException;
import java.net.URI;
import java.net.http.HttpRequest;
import java.time.Duration;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.TimeUnit;
import org.jspecify.annotations.Nullable;

/**
 * Waits until the application server serves the API. The server listens long before the application
 * is deployed, and until then the gate's clients would get 404.
 */
final class ServerProbe {
  private static final Duration PERIOD = Duration.ofMillis(50);

  /** The first response needs a second of CPU time, which can take minutes on a busy machine. */
  private static final Duration TIMEOUT = Duration.ofMinutes(10);

  private final LocalServer server;
  private final GateSecret secret;

  ServerProbe(LocalServer server, GateSecret secret) {
    this.server = server;
    this.secret = secret;
  }

  /** Completes at the first good answer to {@code /_ping}; fails with a {@link GateException}. */
  CompletionStage<@Nullable Void> whenReady(EventExecutor timer) {
    CompletableFuture<@Nullable Void> ready = new CompletableFuture<>();
    // Not a field: the client's thread ends only when the client is garbage collected.
    HttpCalls client = new HttpCalls(Optional.empty(), Duration.ofSeconds(2), HttpCalls.MAX_BYTES);
    poll(client, ready, timer, System.nanoTime() + TIMEOUT.toNanos());
    return ready;
  }

  private void poll(
      HttpCalls client,
      CompletableFuture<@Nullable Void> ready,
      EventExecutor timer,
      long deadline) {
    String address = server.host() + ":" + server.port() + server.root();
    HttpRequest ping =
        HttpRequest.newBuilder(URI.create("http://" + address + "/_ping"))
            .header(Headers.GATE, secret.headerValue())
            .header(Headers.CALLER, new Caller.Local(0, 0).text())
            .build();
    CompletableFuture<HttpCalls.Response> sent =
        server.holdsPort()
            ? client.sendAsync(ping, Duration.ofSeconds(30))
            : CompletableFuture.failedFuture(new IOException("it has closed its HTTP port"));
    sent.whenComplete((response, failure) -> {
      if (response != null && isFromManager(response)) {
        ready.complete(null);
      } else if (System.nanoTime() - deadline > 0) {
        ready.completeExceptionally(
            new GateException(
                "the server on "
                    + address
                    + " does not serve the API ("
                    + (response == null ? failure : "it answers " + response.answer().status())
                    + "): see its log for what failed to deploy"));
      } else if (timer.isShuttingDown()) {
        ready.completeExceptionally(new GateException("the gate was closed"));
      } else {
        timer.schedule(
            () -> poll(client, ready, timer, deadline), PERIOD.toMillis(), TimeUnit.MILLISECONDS);
      }
    });
  }

  /** Until the manager is deployed, an application at the server's root may answer every path. */
  private boolean isFromManager(HttpCalls.Response response) {
    return response.answer().status() == 200
        && (server.root().isEmpty() || response.headers().firstValue(Headers.SERVED).isPresent());
  }
}

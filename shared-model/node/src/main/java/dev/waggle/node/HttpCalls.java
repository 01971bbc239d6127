package dev.waggle.node;

import java.io.IOException;
import java.net.http.HttpClient;
import java.net.http.HttpHeaders;
import java.net.http.HttpRequest;
import java.net.http.HttpResponse;
import java.net.http.HttpResponse.BodyHandler;
import java.net.http.HttpTimeoutException;
import java.security.cert.X509Certificate;
import java.time.Duration;
import java.util.Arrays;
import java.util.Collections;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.WeakHashMap;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionException;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.Future;
import java.util.concurrent.FutureTask;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.TimeoutException;
import java.util.function.Consumer;
import javax.net.ssl.SSLContext;
import javax.net.ssl.SSLParameters;

/**
 * The shared setup of the JDK's HTTP client: HTTP/1.1, TLS 1.3, no proxy, no redirects.
 * Thread-safe.
 *
 * <p>Unlike the JDK's timeout, {@code limit} also covers the response body. Responses are taken
 * from the body's subscriber, because the result of {@link HttpClient#sendAsync} passes through the
 * common pool, which another application of the server may block. A blocked pool then delays only
 * the report of a failed connection, until the limit.
 */
public final class HttpCalls {
  /** The size limit of a response body from a trusted peer. */
  public static final int MAX_BYTES = 16 << 20;

  /** The JDK ends a client that nobody holds, so only those in use are of interest. */
  private static final Set<HttpClient> CLIENTS = Collections.newSetFromMap(new WeakHashMap<>());

  private final HttpClient client;
  private final int maxBytes;

  /** An answer and its headers. */
  public record Response(HttpAnswer answer, HttpHeaders headers) {}

  /** An answer and the certificate chain of its sender. */
  public record Identified(HttpAnswer answer, List<X509Certificate> chain) {}

  /**
   * @param tls empty for plain HTTP
   * @param maxBytes of the body of an answer
   */
  public HttpCalls(Optional<SSLContext> tls, Duration connectTimeout, int maxBytes) {
    this(tls, connectTimeout, maxBytes, List.of("TLSv1.3"));
  }

  /** Creates a client for an external server, which may need other TLS versions. */
  public HttpCalls(
      Optional<SSLContext> tls, Duration connectTimeout, int maxBytes, List<String> protocols) {
    HttpClient.Builder builder =
        HttpClient.newBuilder()
            .proxy(HttpClient.Builder.NO_PROXY)
            .version(HttpClient.Version.HTTP_1_1)
            .sslParameters(new SSLParameters(null, protocols.toArray(String[]::new)))
            .connectTimeout(connectTimeout);
    this.client = tls.map(builder::sslContext).orElse(builder).build();
    this.maxBytes = maxBytes;
    synchronized (CLIENTS) {
      CLIENTS.add(client);
    }
  }

  /** Ends this application's clients, whose threads would keep its class loader. */
  static void shutDownAll() {
    synchronized (CLIENTS) {
      CLIENTS.forEach(HttpClient::shutdownNow);
    }
  }

  /**
   * Sends the request, and waits for the whole response. An interrupt cancels the request.
   *
   * @throws IOException if the response is not complete within {@code limit}
   */
  public HttpAnswer send(HttpRequest request, Duration limit)
      throws IOException, InterruptedException {
    CompletableFuture<Response> response = start(request);
    try {
      return await(response, limit).answer();
    } finally {
      response.cancel(true);
    }
  }

  /** Sends the request without blocking. Callbacks of the future must not block. */
  public CompletableFuture<Response> sendAsync(HttpRequest request, Duration limit) {
    return start(request).orTimeout(limit.toMillis(), TimeUnit.MILLISECONDS);
  }

  /**
   * As {@link #send}, with the certificates of the server.
   *
   * <p>Only {@link HttpClient#send} gives the TLS session without the common pool. It gets a thread
   * of its own, because its timeout does not cover the body.
   */
  public Identified sendIdentified(HttpRequest request, Duration limit)
      throws IOException, InterruptedException {
    FutureTask<HttpResponse<byte[]>> call =
        new FutureTask<>(() -> client.send(request, _ -> new BoundedBody(maxBytes)));
    Threads.daemon("waggle-http", call).start();
    try {
      HttpResponse<byte[]> response = await(call, limit);
      return new Identified(
          new HttpAnswer(response.statusCode(), response.body()),
          Arrays.stream(response.sslSession().orElseThrow().getPeerCertificates())
              .map(X509Certificate.class::cast)
              .toList());
    } finally {
      call.cancel(true);
    }
  }

  /**
   * Streams an endless response. The subscriber must enforce size limits and timeouts.
   *
   * @return cancels the request
   */
  public <T> Runnable stream(
      HttpRequest request, BodyHandler<T> reader, Consumer<Throwable> onError) {
    CompletableFuture<?> exchange =
        client
            .sendAsync(request, reader)
            .whenComplete((_, thrown) -> Optional.ofNullable(thrown).ifPresent(onError));
    return () -> exchange.cancel(true);
  }

  /** Sends the request, and cancels it if the returned future fails for any reason. */
  @SuppressWarnings("FutureReturnValueIgnored")
  private CompletableFuture<Response> start(HttpRequest request) {
    CompletableFuture<Response> response = new CompletableFuture<>();
    Consumer<Throwable> onError =
        thrown ->
            response.completeExceptionally(
                thrown instanceof CompletionException && thrown.getCause() != null
                    ? thrown.getCause()
                    : thrown);
    // An idle connection retains its first handler. Capturing "this" would leak the client.
    int max = maxBytes;
    BodyHandler<byte[]> reader =
        head -> {
          BoundedBody body = new BoundedBody(max);
          body.getBody()
              .thenApply(bytes -> new HttpAnswer(head.statusCode(), bytes))
              .thenAccept(answer -> response.complete(new Response(answer, head.headers())))
              .whenComplete((_, thrown) -> Optional.ofNullable(thrown).ifPresent(onError));
          return body;
        };
    Runnable cancel = stream(request, reader, onError);
    response.whenComplete((_, thrown) -> Optional.ofNullable(thrown).ifPresent(_ -> cancel.run()));
    return response;
  }

  private static <T> T await(Future<T> result, Duration limit)
      throws IOException, InterruptedException {
    try {
      return result.get(limit.toMillis(), TimeUnit.MILLISECONDS);
    } catch (ExecutionException e) {
      throw e.getCause() instanceof IOException failure ? failure : new IOException(e.getCause());
    } catch (TimeoutException _) {
      throw new HttpTimeoutException("request timed out");
    }
  }
}

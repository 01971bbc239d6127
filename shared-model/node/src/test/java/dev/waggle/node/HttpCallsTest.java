package dev.waggle.node;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.awaitility.Awaitility.await;

import com.sun.net.httpserver.HttpServer;
import java.io.IOException;
import java.lang.ref.WeakReference;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.net.URI;
import java.net.http.HttpRequest;
import java.net.http.HttpTimeoutException;
import java.time.Duration;
import java.util.Optional;
import java.util.concurrent.TimeoutException;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;

@Timeout(120)
class HttpCallsTest {
  private static final Duration TIMEOUT = Duration.ofMinutes(1);

  private static final int MAX_BYTES = 100;

  private final HttpCalls client = new HttpCalls(Optional.empty(), TIMEOUT, MAX_BYTES);
  private final HttpServer server =
      HttpServer.create(new InetSocketAddress(InetAddress.getLoopbackAddress(), 0), 0);

  HttpCallsTest() throws IOException {
    server.createContext(
        "/refused",
        exchange -> {
          exchange.sendResponseHeaders(409, 2);
          exchange.getResponseBody().write("no".getBytes(UTF_8));
          exchange.close();
        });
    server.createContext(
        "/stalled",
        exchange -> {
          exchange.sendResponseHeaders(200, 2);
          exchange.getResponseBody().flush();
        });
    server.createContext("/broken", exchange -> exchange.close());
    server.createContext(
        "/large",
        exchange -> {
          exchange.sendResponseHeaders(200, 0);
          exchange.getResponseBody().write(new byte[MAX_BYTES + 1]);
          exchange.close();
        });
    server.start();
  }

  @AfterEach
  void stop() {
    server.stop(0);
  }

  private HttpRequest request(String path) {
    URI uri = URI.create("http://127.0.0.1:" + server.getAddress().getPort() + path);
    return HttpRequest.newBuilder(uri).build();
  }

  private HttpAnswer get(String path, Duration limit) throws IOException, InterruptedException {
    return client.send(request(path), limit);
  }

  /** The JDK ends a client's threads and connections only when the client is collected. */
  @Test
  void an_idle_connection_does_not_keep_its_client() throws IOException, InterruptedException {
    WeakReference<HttpCalls> used = used();

    await()
        .atMost(Duration.ofSeconds(20))
        .until(() -> {
          System.gc();
          return used.refersTo(null);
        });
  }

  private WeakReference<HttpCalls> used() throws IOException, InterruptedException {
    HttpCalls calls = new HttpCalls(Optional.empty(), TIMEOUT, MAX_BYTES);
    calls.send(request("/refused"), TIMEOUT);
    return new WeakReference<>(calls);
  }

  @Test
  void a_body_has_a_size_limit() {
    String refusal = "the response is larger than 100 bytes";
    assertThatThrownBy(() -> get("/large", TIMEOUT)).hasMessage(refusal);
    assertThatThrownBy(() -> client.sendIdentified(request("/large"), TIMEOUT)).hasMessage(refusal);
    assertThatThrownBy(() -> client.sendAsync(request("/large"), TIMEOUT).get())
        .hasRootCauseMessage(refusal);
  }

  @Test
  void an_answer_has_its_status_and_its_body() throws Exception {
    HttpAnswer answer = get("/refused", TIMEOUT);

    assertThat(answer.status()).isEqualTo(409);
    assertThat(answer.body()).asString(UTF_8).isEqualTo("no");
  }

  @Test
  void the_limit_covers_the_body() {
    assertThatThrownBy(() -> get("/stalled", Duration.ofSeconds(1)))
        .isInstanceOf(HttpTimeoutException.class);
    assertThatThrownBy(() -> client.sendIdentified(request("/stalled"), Duration.ofMillis(200)))
        .isInstanceOf(HttpTimeoutException.class);
    assertThatThrownBy(() -> client.sendAsync(request("/stalled"), Duration.ofMillis(200)).get())
        .hasCauseInstanceOf(TimeoutException.class);
  }

  @Test
  void a_broken_connection_does_not_wait_for_the_limit() {
    assertThatThrownBy(() -> get("/broken", TIMEOUT))
        .isInstanceOf(IOException.class)
        .isNotInstanceOf(HttpTimeoutException.class);
  }
}

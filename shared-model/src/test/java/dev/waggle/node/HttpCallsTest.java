package dev.waggle.node;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import com.sun.net.httpserver.HttpServer;
import java.io.IOException;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.net.URI;
import java.net.http.HttpClient;
import java.net.http.HttpRequest;
import java.net.http.HttpTimeoutException;
import java.time.Duration;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;

@Timeout(120)
class HttpCallsTest {
  private static final Duration PATIENCE = Duration.ofMinutes(1);

  private final HttpClient client =
      HttpClient.newBuilder().proxy(HttpClient.Builder.NO_PROXY).build();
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
    server.start();
  }

  @AfterEach
  void stop() {
    server.stop(0);
  }

  private HttpAnswer get(String path, Duration limit) throws IOException, InterruptedException {
    URI uri = URI.create("http://127.0.0.1:" + server.getAddress().getPort() + path);
    return HttpCalls.send(client, HttpRequest.newBuilder(uri).build(), limit);
  }

  @Test
  void an_answer_has_its_status_and_its_body() throws Exception {
    HttpAnswer answer = get("/refused", PATIENCE);

    assertThat(answer.status()).isEqualTo(409);
    assertThat(answer.body()).asString(UTF_8).isEqualTo("no");
  }

  @Test
  void the_limit_covers_the_body() {
    assertThatThrownBy(() -> get("/stalled", Duration.ofSeconds(1)))
        .isInstanceOf(HttpTimeoutException.class);
  }

  @Test
  void a_broken_connection_does_not_wait_for_the_limit() {
    assertThatThrownBy(() -> get("/broken", PATIENCE))
        .isInstanceOf(IOException.class)
        .isNotInstanceOf(HttpTimeoutException.class);
  }
}

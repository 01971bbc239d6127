package dev.waggle.manager.adapter.gate.listener;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import dev.waggle.manager.adapter.gate.Answer;
import dev.waggle.manager.adapter.gate.FakeServer;
import dev.waggle.manager.adapter.gate.TestNode;
import dev.waggle.manager.adapter.gate.Wire;
import dev.waggle.manager.adapter.gate.http.DockerAnswer;
import dev.waggle.manager.core.reading.monitor.Exposition;
import io.netty.handler.codec.http.DefaultHttpRequest;
import io.netty.handler.codec.http.HttpMethod;
import io.netty.handler.codec.http.HttpRequest;
import io.netty.handler.codec.http.HttpVersion;
import java.io.IOException;
import java.net.InetSocketAddress;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicLong;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;

/** Tests what the metrics port exposes. */
@Timeout(60)
class MetricsListenerTest {
  private TestNode node;
  private InetSocketAddress address;

  @BeforeEach
  void open() throws IOException {
    node = new TestNode("one", TestNode.LONG_TIMEOUTS);
    address = node.gate.openMetrics(new InetSocketAddress("127.0.0.1", 0));
  }

  @AfterEach
  void close() throws IOException {
    node.close();
  }

  private Answer get(String target, String... headers) throws IOException {
    try (Wire wire = Wire.tcp(address)) {
      return wire.get(target, headers);
    }
  }

  @Test
  void nothing_of_a_request_reaches_the_server() throws IOException {
    Answer answer = get("/metrics?name=mine", "X-Mine: mine");
    assertThat(answer.header("Content-Type")).isEqualTo(Exposition.CONTENT_TYPE);
    assertThat(answer.text()).contains("server one", "/metrics").doesNotContain("mine");
    node.server.seen.clear();
    for (String target :
        List.of("/", "/info", "/_ping", "/secrets", "/openapi", "/metrics/../info", "/health/x")) {
      assertThat(get(target).status()).as(target).isEqualTo(404);
    }
    try (Wire wire = Wire.tcp(address)) {
      assertThat(wire.post("/metrics", "{}").status()).isEqualTo(404);
    }
    assertThat(get("/" + "x".repeat(9_000)).status()).isEqualTo(400);
    assertThat(node.server.seen).isEmpty();
  }

  @Test
  void health_has_no_reasons_and_an_error_of_the_server_is_not_up() throws IOException {
    String down =
        """
        {"status":"DOWN","checks":[{"name":"a","status":"DOWN","data":{"reason":"/srv is full"}}]}\
        """;
    node.server.on("/health/ready", exchange -> FakeServer.answer(exchange, 503, down));
    node.server.on("/health", exchange -> FakeServer.answer(exchange, 200, "{}"));
    node.server.on("/metrics", exchange -> FakeServer.answer(exchange, 500, "trace of /srv"));

    Answer ready = get("/health/ready");
    assertThat(ready.status()).isEqualTo(503);
    assertThat(ready.text())
        .isEqualTo("{\"status\":\"DOWN\",\"checks\":[{\"name\":\"a\",\"status\":\"DOWN\"}]}\n");
    for (String target : List.of("/health", "/metrics")) {
      Answer answer = get(target);
      assertThat(answer.status()).isEqualTo(503);
      assertThat(answer.text()).doesNotContain("/srv");
    }
  }

  @Test
  void many_clients_cost_one_scrape_at_a_time_and_one_a_second() {
    List<CompletableFuture<DockerAnswer>> fetches = new ArrayList<>();
    AtomicLong nanos = new AtomicLong();
    MonitoringPages pages =
        new MonitoringPages(
            _ -> {
              fetches.add(new CompletableFuture<>());
              return fetches.getLast();
            },
            nanos::get);
    HttpRequest scrape = new DefaultHttpRequest(HttpVersion.HTTP_1_1, HttpMethod.GET, "/metrics");

    assertThat(pages.answer(scrape)).isNotDone();
    nanos.addAndGet(TimeUnit.SECONDS.toNanos(5));
    assertThat(pages.answer(scrape)).isNotDone();
    fetches.getFirst().complete(new DockerAnswer(200, "up 1"));
    assertThat(pages.answer(scrape)).isDone();
    assertThat(fetches).hasSize(1);
    nanos.addAndGet(TimeUnit.SECONDS.toNanos(1));
    assertThat(pages.answer(scrape)).isNotDone();
  }

  @Test
  void a_port_that_is_taken_names_the_option() throws IOException {
    try (TestNode other = new TestNode()) {
      assertThatThrownBy(() -> other.gate.openMetrics(address)).hasMessageContaining("--metrics");
    }
  }

  @Test
  void requests_are_counted_by_labels_that_no_client_chooses() throws IOException {
    try (Wire wire = node.openLocal().connect()) {
      wire.get("/services");
      wire.get("/services/web");
      wire.request("MINE", "/services").answer();
      wire.get("/images/json");
    }
    assertThat(Exposition.of(node.gate.requestMetrics()))
        .contains(
            "waggle_http_requests_total{api=\"swarm\",code=\"200\",method=\"GET\"} 2\n",
            "method=\"other\"} 1\n",
            "waggle_http_request_duration_seconds_count{api=\"engine\"} 1\n")
        .doesNotContain("MINE", "web");
  }
}

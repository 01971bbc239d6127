package dev.waggle.manager.adapter.gate.listener;

import static java.nio.charset.StandardCharsets.UTF_8;
import static java.util.concurrent.CompletableFuture.completedFuture;

import dev.waggle.json.EngineJson;
import dev.waggle.json.MalformedJsonException;
import dev.waggle.manager.adapter.gate.http.DockerAnswer;
import dev.waggle.manager.core.reading.monitor.Exposition;
import io.netty.buffer.Unpooled;
import io.netty.handler.codec.http.DefaultFullHttpResponse;
import io.netty.handler.codec.http.FullHttpResponse;
import io.netty.handler.codec.http.HttpHeaderNames;
import io.netty.handler.codec.http.HttpMethod;
import io.netty.handler.codec.http.HttpRequest;
import io.netty.handler.codec.http.HttpResponseStatus;
import io.netty.handler.codec.http.HttpVersion;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import java.util.function.Function;
import java.util.function.LongSupplier;
import java.util.stream.Collectors;

/**
 * The answers of the metrics port. Each page is fetched from the server at most once a second,
 * however many ask for it. Confined to the listener's event loop.
 */
final class MonitoringPages {
  private static final String METRICS = "/metrics";
  private static final Set<String> PATHS =
      Set.of(METRICS, "/health", "/health/ready", "/health/live", "/health/started");
  private static final long CACHE_NANOS = TimeUnit.SECONDS.toNanos(1);
  private static final String JSON = "application/json";
  private static final Page NO_ANSWER = Page.error(503, "the node does not answer: see its log");

  record Page(int status, String type, String body) {
    static Page error(int status, String message) {
      return new Page(status, JSON, DockerAnswer.error(status, message).body());
    }

    FullHttpResponse response() {
      byte[] bytes = body.getBytes(UTF_8);
      FullHttpResponse response =
          new DefaultFullHttpResponse(
              HttpVersion.HTTP_1_1,
              HttpResponseStatus.valueOf(status),
              Unpooled.wrappedBuffer(bytes));
      response
          .headers()
          .set(HttpHeaderNames.CONTENT_TYPE, type)
          .setInt(HttpHeaderNames.CONTENT_LENGTH, bytes.length)
          .set(HttpHeaderNames.CACHE_CONTROL, "no-store")
          .set(HttpHeaderNames.CONNECTION, "close");
      return response;
    }
  }

  private record Health(String status, List<Check> checks) {}

  private record Check(String name, String status) {}

  private final Function<String, CompletableFuture<DockerAnswer>> server;
  private final LongSupplier nanoTime;
  private final Map<String, CompletableFuture<Page>> pages = new HashMap<>();
  private final Map<String, Long> fetchedAt = new HashMap<>();

  /**
   * @param server fetches a path, and completes on the same event loop within a time limit
   */
  MonitoringPages(Function<String, CompletableFuture<DockerAnswer>> server, LongSupplier nanoTime) {
    this.server = server;
    this.nanoTime = nanoTime;
  }

  CompletableFuture<Page> answer(HttpRequest request) {
    if (request.decoderResult().isFailure()) {
      return completedFuture(Page.error(400, "malformed request"));
    }
    String path = request.uri().split("\\?", 2)[0];
    boolean isRead = Set.of(HttpMethod.GET, HttpMethod.HEAD).contains(request.method());
    if (!isRead || !PATHS.contains(path)) {
      return completedFuture(Page.error(404, "this port serves only GET /metrics and /health"));
    }
    CompletableFuture<Page> page = pages.get(path);
    if (page == null
        || (page.isDone()
            && nanoTime.getAsLong() - fetchedAt.getOrDefault(path, 0L) >= CACHE_NANOS)) {
      page = server.apply(path).thenApply(answer -> toPage(path, answer));
      pages.put(path, page);
    }
    return page;
  }

  private Page toPage(String path, DockerAnswer answer) {
    fetchedAt.put(path, nanoTime.getAsLong());
    if (!path.equals(METRICS)) {
      return withoutDetails(answer);
    }
    return answer.status() == 200
        ? new Page(200, Exposition.CONTENT_TYPE, withoutFaultTolerance(answer.body()))
        : NO_ANSWER;
  }

  /** Drops the hundreds of Fault Tolerance series, which label nanoseconds as seconds. */
  private static String withoutFaultTolerance(String metrics) {
    return metrics.replaceAll("(?m)^(# \\w+ )?ft_.*\n", "");
  }

  /** Strips the health checks' details, which may quote paths, addresses and engine errors. */
  private static Page withoutDetails(DockerAnswer answer) {
    Health health;
    try {
      health = EngineJson.api().fromJson(answer.body(), Health.class);
    } catch (MalformedJsonException _) {
      return NO_ANSWER;
    }
    if (!health.status().equals(answer.status() == 200 ? "UP" : "DOWN")) {
      return NO_ANSWER;
    }
    EngineJson json = EngineJson.api();
    String checks =
        health.checks().stream()
            .map(check ->
                "{\"name\":%s,\"status\":%s}"
                    .formatted(json.toJson(check.name()), json.toJson(check.status())))
            .collect(Collectors.joining(","));
    return new Page(
        answer.status() == 200 ? 200 : 503,
        JSON,
        "{\"status\":\"" + health.status() + "\",\"checks\":[" + checks + "]}\n");
  }
}

package dev.waggle.manager.adapter.gate.upstream;

import dev.waggle.manager.adapter.gate.http.EngineDialect;
import dev.waggle.manager.adapter.gate.http.JsonTree;
import dev.waggle.model.api.ApiVersion;
import io.netty.buffer.ByteBufUtil;
import io.netty.channel.EventLoop;
import io.netty.handler.codec.http.DefaultFullHttpRequest;
import io.netty.handler.codec.http.HttpHeaders;
import io.netty.handler.codec.http.HttpMethod;
import io.netty.handler.codec.http.HttpVersion;
import java.nio.file.Path;
import java.time.Duration;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicBoolean;
import org.jspecify.annotations.Nullable;

/** Polls the engine for its API versions, on an event loop. */
public final class EnginePing implements EngineVersions {
  private static final int TIMEOUT_SECONDS = 2;

  /** The API of Docker 29, the first engine that drops old versions which Waggle serves. */
  private static final String DROPS_OLD_VERSIONS = "1.52";

  /** Short, because a restarted engine refuses newer clients until its version is known here. */
  private static final long RETRY_MILLIS = 250;

  private final EngineAddress engine;
  private final EventLoop loop;
  private final Duration period;
  private final CompletableFuture<@Nullable Void> firstPing = new CompletableFuture<>();
  private volatile EngineDialect current = EngineDialect.UNKNOWN;
  private final AtomicBoolean started = new AtomicBoolean();
  private volatile Optional<String> builder = Optional.empty();
  private volatile boolean closed;
  private boolean knowsLowest;

  public EnginePing(EngineAddress engine, EventLoop loop, Duration period) {
    this.engine = engine;
    this.loop = loop;
    this.period = period;
  }

  @Override
  public EngineDialect dialect() {
    return current;
  }

  @Override
  public Optional<String> builder() {
    return builder;
  }

  /** Starts polling. The stage completes when the first ping has succeeded or failed. */
  public CompletionStage<@Nullable Void> start() {
    if (!started.getAndSet(true)) {
      loop.execute(this::ping);
    }
    return firstPing;
  }

  public void close() {
    closed = true;
  }

  private void ping() {
    if (closed) {
      return;
    }
    engine
        .socket()
        .ifPresentOrElse(
            socket ->
                new EngineCall(loop, socket)
                    .send(
                        new DefaultFullHttpRequest(HttpVersion.HTTP_1_1, HttpMethod.HEAD, "/_ping"),
                        TIMEOUT_SECONDS,
                        response -> onPing(socket, response.headers()),
                        _ -> onPingFailed()),
            () -> {
              current = EngineDialect.UNKNOWN;
              builder = Optional.empty();
              scheduleNext();
            });
  }

  private void onPing(Path socket, HttpHeaders headers) {
    Optional<ApiVersion> highest = ApiVersion.parse(headers.get("Api-Version", ""));
    if (highest.isEmpty()) {
      scheduleNext();
      return;
    }
    builder = Optional.ofNullable(headers.get("Builder-Version"));
    if (!highest.get().equals(current.highest())) {
      current = new EngineDialect(ApiVersion.LOWEST, highest.get());
      knowsLowest = false;
    }
    if (knowsLowest || highest.get().isBelow(DROPS_OLD_VERSIONS)) {
      scheduleNext();
    } else {
      fetchLowest(socket, highest.get());
    }
  }

  /** Fetches the lowest API version. Not on every ping: the engine runs programs to answer. */
  private void fetchLowest(Path socket, ApiVersion highest) {
    new EngineCall(loop, socket)
        .send(
            new DefaultFullHttpRequest(HttpVersion.HTTP_1_1, HttpMethod.GET, "/version"),
            TIMEOUT_SECONDS,
            response -> {
              Optional<ApiVersion> lowest =
                  ApiVersion.parse(
                      JsonTree.text(
                          JsonTree.parse(ByteBufUtil.getBytes(response.content())),
                          "MinAPIVersion"));
              lowest.ifPresent(reported -> current = new EngineDialect(reported, highest));
              knowsLowest = lowest.isPresent();
              scheduleNext();
            },
            _ -> scheduleNext());
  }

  /** Keeps the last known versions, and retries soon. The engine may return reconfigured. */
  private void onPingFailed() {
    knowsLowest = false;
    pingAfter(Math.min(RETRY_MILLIS, period.toMillis()));
  }

  private void scheduleNext() {
    pingAfter(period.toMillis());
  }

  private void pingAfter(long millis) {
    firstPing.complete(null);
    if (!closed) {
      loop.schedule(this::ping, millis, TimeUnit.MILLISECONDS);
    }
  }
}

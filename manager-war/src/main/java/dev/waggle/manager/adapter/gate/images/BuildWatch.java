package dev.waggle.manager.adapter.gate.images;

import static java.nio.charset.StandardCharsets.UTF_8;

import dev.waggle.json.EngineJson;
import dev.waggle.manager.adapter.gate.handler.ApiRequest;
import dev.waggle.manager.adapter.gate.handler.ClientConnection;
import dev.waggle.manager.adapter.gate.handler.Handler;
import dev.waggle.manager.adapter.gate.handler.NextHop;
import dev.waggle.manager.adapter.gate.http.Refusal;
import dev.waggle.node.DiskSpace;
import io.netty.buffer.Unpooled;
import io.netty.handler.codec.http.HttpHeaderNames;
import java.lang.System.Logger;
import java.lang.System.Logger.Level;
import java.util.Map;
import java.util.Optional;
import java.util.OptionalLong;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import java.util.function.Supplier;

/**
 * Ends a build before it fills the Raft log's disk. An engine cancels a build when its connection
 * closes. Thread-safe.
 */
final class BuildWatch implements Handler {
  private static final Logger LOG = System.getLogger(BuildWatch.class.getName());
  private static final String ENDED =
      "the build was ended, because it would fill this manager's disk: " + DiskSpace.ADVICE;

  /** What a build must leave free. If little was free at its start, half of that is enough. */
  private static final long RESERVE_BYTES = 1_000_000_000;

  private static final long CHECK_MILLIS = 100;
  private static final long RECENT_NANOS = TimeUnit.SECONDS.toNanos(10);

  private final Supplier<OptionalLong> freeBytes;
  private volatile long endedNanos = System.nanoTime() - RECENT_NANOS;

  BuildWatch(Supplier<OptionalLong> freeBytes) {
    this.freeBytes = freeBytes;
  }

  @Override
  public boolean needsBody() {
    return false;
  }

  @Override
  public CompletableFuture<NextHop> handle(ApiRequest request) {
    return NextHop.unchanged();
  }

  @Override
  public void onSentToEngine(ApiRequest request, ClientConnection client) {
    // With buildx the build lasts as long as its connection.
    boolean isTunnel = request.head().headers().contains(HttpHeaderNames.UPGRADE);
    freeBytes.get().ifPresent(free -> watch(client, isTunnel, Math.min(RESERVE_BYTES, free / 2)));
  }

  Optional<Refusal> recentEnd() {
    return System.nanoTime() - endedNanos < RECENT_NANOS
        ? Optional.of(new Refusal(507, ENDED))
        : Optional.empty();
  }

  private void watch(ClientConnection client, boolean isTunnel, long reserve) {
    if (!client.channel().isActive() || (client.isFinished() && !isTunnel)) {
      return;
    }
    if (freeBytes.get().orElse(reserve) >= reserve) {
      client
          .loop()
          .schedule(() -> watch(client, isTunnel, reserve), CHECK_MILLIS, TimeUnit.MILLISECONDS);
      return;
    }
    LOG.log(Level.WARNING, "{0}", ENDED);
    endedNanos = System.nanoTime();
    if (client.hasAnswerStarted() && !isTunnel) {
      Object line = Map.of("errorDetail", Map.of("message", ENDED), "error", ENDED);
      client.write(Unpooled.copiedBuffer(EngineJson.api().toJson(line) + "\n", UTF_8));
      client.flush();
    }
    client.channel().close();
  }
}

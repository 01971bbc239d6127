package dev.waggle.manager.adapter.gate.agents;

import dev.waggle.json.EngineJson;
import dev.waggle.manager.adapter.gate.handler.ApiRequest;
import dev.waggle.manager.adapter.gate.handler.Handler;
import dev.waggle.manager.adapter.gate.handler.NextHop;
import dev.waggle.manager.core.agents.logs.LogMerge;
import dev.waggle.manager.core.agents.logs.LogQuery;
import dev.waggle.model.object.ConsoleRole;
import dev.waggle.protocol.Headers;
import io.netty.handler.codec.http.HttpResponse;
import java.nio.charset.StandardCharsets;
import java.time.Instant;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;

/**
 * {@code docker service logs}. The leader responds with a log order, which says which logs to read.
 * The gate that the client is connected to fetches them, so the stream survives a leader change.
 */
public record LogRequest(NodeCalls calls) implements Handler {
  @Override
  public boolean needsBody() {
    return false;
  }

  /** Sets a header without which a leader of 0.6 would return the logs instead of the order. */
  @Override
  public CompletableFuture<NextHop> handle(ApiRequest request) {
    if (!request.isForwarded()) {
      request.head().headers().set(Headers.LOGS, "here");
    }
    return NextHop.unchanged();
  }

  @Override
  public Optional<CompletableFuture<NextHop>> replaceAnswer(
      ApiRequest request, HttpResponse answer) {
    if (request.isForwarded() || !answer.headers().contains(Headers.LOGS)) {
      return Optional.empty();
    }

    boolean idsOnly = !request.origin().has(ConsoleRole.ADMINISTRATOR);
    byte[] order = answer.headers().get(Headers.LOGS).getBytes(StandardCharsets.US_ASCII);
    LogAnswer.Body body =
        (own, out, wakeUp) ->
            new LogMerge(
                EngineJson.log().fromJson(order, LogQuery.class),
                idsOnly,
                own,
                out,
                wakeUp,
                Instant.now());
    return Optional.of(
        NextHop.takenOver(client -> new LogAnswer(client, request, calls, answer.headers(), body)));
  }
}

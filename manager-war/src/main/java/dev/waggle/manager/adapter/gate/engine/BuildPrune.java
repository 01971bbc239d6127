package dev.waggle.manager.adapter.gate.engine;

import static java.util.concurrent.CompletableFuture.completedFuture;

import dev.waggle.manager.adapter.gate.handler.ApiRequest;
import dev.waggle.manager.adapter.gate.handler.Handler;
import dev.waggle.manager.adapter.gate.handler.NextHop;
import java.util.concurrent.CompletableFuture;

/** {@code docker builder prune}: before API 1.48 {@code reserved-space} had another name. */
public final class BuildPrune implements Handler {
  @Override
  public CompletableFuture<NextHop> handle(ApiRequest request) {
    String space = request.value("reserved-space");
    return request.engineLacks("1.48") && !space.isEmpty()
        ? completedFuture(
            new NextHop.Rewritten(request.targetWith("keep-storage", space), request.body()))
        : NextHop.unchanged();
  }
}

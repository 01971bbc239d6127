package dev.waggle.manager.adapter.gate.network;

import dev.waggle.manager.adapter.gate.handler.ApiRequest;
import dev.waggle.manager.adapter.gate.handler.Handler;
import dev.waggle.manager.adapter.gate.handler.NextHop;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;

/** {@code docker network disconnect}, also from the stand-in that a removed network has left. */
public final class NetworkDisconnect implements Handler {
  @Override
  public CompletableFuture<NextHop> handle(ApiRequest request) {
    NetworkSearch search = NetworkSearch.of(request);
    return search
        .find(request.name())
        .thenApply(meant -> search.atStandIn(standIn(meant), "/disconnect", request.body()));
  }

  private static Optional<ListedNetwork> standIn(NetworkSearch.Meant meant) {
    if (meant instanceof NetworkSearch.Unknown unknown) {
      return unknown.leftover();
    }
    return meant instanceof NetworkSearch.OfSwarm found ? found.standIn() : Optional.empty();
  }
}

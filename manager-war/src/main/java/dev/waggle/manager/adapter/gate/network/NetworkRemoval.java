package dev.waggle.manager.adapter.gate.network;

import dev.waggle.manager.adapter.gate.handler.ApiRequest;
import dev.waggle.manager.adapter.gate.handler.Handler;
import dev.waggle.manager.adapter.gate.handler.NextHop;
import java.util.concurrent.CompletableFuture;

/** {@code docker network rm}: the leader removes the swarm's networks, the engine the host's. */
public final class NetworkRemoval implements Handler {
  @Override
  public CompletableFuture<NextHop> handle(ApiRequest request) {
    NetworkSearch search = NetworkSearch.of(request);
    return search
        .find(request.name())
        .thenApply(match ->
            match instanceof NetworkSearch.OfSwarm found
                ? new NextHop.ToLeader(search.path(found.network().id()))
                : search.leaveToEngine(match, request.name()));
  }
}

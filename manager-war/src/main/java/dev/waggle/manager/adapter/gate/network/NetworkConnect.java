package dev.waggle.manager.adapter.gate.network;

import dev.waggle.manager.adapter.gate.handler.ApiRequest;
import dev.waggle.manager.adapter.gate.handler.Handler;
import dev.waggle.manager.adapter.gate.handler.NextHop;
import dev.waggle.manager.adapter.gate.http.JsonTree;
import java.util.concurrent.CompletableFuture;

/** {@code docker network connect}: the container joins the stand-in of a network of the swarm. */
public final class NetworkConnect implements Handler {
  @Override
  public CompletableFuture<NextHop> handle(ApiRequest request) {
    return new Attachment(request.upstreams())
        .admit(request.name(), JsonTree.parse(request.body()).get("EndpointConfig"))
        .thenApply(
            standIn -> NetworkSearch.of(request).atStandIn(standIn, "/connect", request.body()));
  }
}

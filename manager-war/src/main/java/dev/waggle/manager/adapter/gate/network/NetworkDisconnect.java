package dev.waggle.manager.adapter.gate.network;

import static java.util.concurrent.CompletableFuture.completedFuture;

import dev.waggle.manager.adapter.gate.handler.ApiRequest;
import dev.waggle.manager.adapter.gate.handler.Handler;
import dev.waggle.manager.adapter.gate.handler.NextHop;
import dev.waggle.manager.adapter.gate.http.JsonTree;
import io.netty.handler.codec.http.HttpMethod;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;

/** {@code docker network disconnect}, also from a removed swarm network that the engine keeps. */
public final class NetworkDisconnect implements Handler {
  @Override
  public CompletableFuture<NextHop> handle(ApiRequest request) {
    NetworkSearch search = NetworkSearch.of(request);
    return search
        .find(request.name())
        .thenApply(match ->
            search.redirectToBackingNetwork(backingNetwork(match), "/disconnect", request.body()))
        .thenCompose(hop ->
            hop instanceof NextHop.Rewritten next
                ? disconnect(request, next)
                : completedFuture(hop));
  }

  private static CompletableFuture<NextHop> disconnect(ApiRequest request, NextHop.Rewritten next) {
    String container = JsonTree.text(JsonTree.parse(request.body()), "Container");
    return InspectedContainer.of(request.upstreams(), container)
        .thenCompose(found ->
            found.filter(InspectedContainer::isRunning).isPresent()
                ? sendAndAwaitDns(request, next.target())
                : completedFuture(next));
  }

  /** Disconnects, then waits for DNS: the container may have lost its first nameserver. */
  private static CompletableFuture<NextHop> sendAndAwaitDns(ApiRequest request, String target) {
    Attachment attachment = new Attachment(request.upstreams());
    return request
        .upstreams()
        .engine(HttpMethod.POST, target, request.body())
        .thenCompose(answer -> attachment.awaitDns().thenApply(_ -> new NextHop.Answered(answer)));
  }

  private static Optional<ListedNetwork> backingNetwork(NetworkSearch.NetworkMatch match) {
    if (match instanceof NetworkSearch.Unknown unknown) {
      return unknown.leftover();
    }
    return match instanceof NetworkSearch.OfSwarm found ? found.backingNetwork() : Optional.empty();
  }
}

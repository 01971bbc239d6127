package dev.waggle.manager.adapter.gate.network;

import dev.waggle.manager.adapter.gate.handler.ApiRequest;
import dev.waggle.manager.adapter.gate.handler.BlockingHandler;
import dev.waggle.manager.adapter.gate.handler.NextHop;
import dev.waggle.manager.adapter.gate.http.JsonTree;
import dev.waggle.manager.adapter.gate.upstream.Upstreams;
import io.netty.handler.codec.http.HttpMethod;
import java.util.Optional;

/** {@code docker network disconnect}, also from a removed swarm network that the engine keeps. */
public final class NetworkDisconnect implements BlockingHandler {
  @Override
  public NextHop decide(ApiRequest request) {
    NetworkSearch search = NetworkSearch.of(request);
    Optional<ListedNetwork> backingNetwork =
        switch (search.find(request.name())) {
          case NetworkSearch.OfSwarm found -> found.backingNetwork();
          case NetworkSearch.Unknown unknown -> unknown.leftover();
          case NetworkSearch.OfHost _ -> Optional.empty();
        };
    if (backingNetwork.isEmpty()) {
      return new NextHop.Unchanged();
    }
    Upstreams upstreams = request.upstreams();
    String target = search.path(backingNetwork.get().name()) + "/disconnect";
    String container = JsonTree.text(JsonTree.parse(request.body()), "Container");
    if (InspectedContainer.of(upstreams, container)
        .filter(InspectedContainer::isRunning)
        .isEmpty()) {
      return new NextHop.Rewritten(target, request.body());
    }
    NextHop answer =
        new NextHop.Answered(upstreams.engine(HttpMethod.POST, target, request.body()));
    new Attachment(upstreams).awaitDns(); // the container may have lost its first nameserver
    return answer;
  }
}

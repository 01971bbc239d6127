package dev.waggle.manager.adapter.gate.network;

import dev.waggle.manager.adapter.gate.handler.ApiRequest;
import dev.waggle.manager.adapter.gate.handler.BlockingHandler;
import dev.waggle.manager.adapter.gate.handler.NextHop;

/** {@code docker network rm}: the leader removes the swarm's networks, the engine the host's. */
public final class NetworkRemoval implements BlockingHandler {
  @Override
  public NextHop decide(ApiRequest request) {
    NetworkSearch search = NetworkSearch.of(request);
    NetworkSearch.NetworkMatch match = search.find(request.name());
    return match instanceof NetworkSearch.OfSwarm found
        ? new NextHop.ToLeader(search.path(found.network().id()))
        : search.leaveToEngine(match, request.name());
  }
}

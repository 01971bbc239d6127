package dev.waggle.manager.adapter.gate.network;

import dev.waggle.json.EngineJson;
import dev.waggle.manager.adapter.gate.handler.ApiRequest;
import dev.waggle.manager.adapter.gate.handler.BlockingHandler;
import dev.waggle.manager.adapter.gate.handler.NextHop;
import dev.waggle.manager.adapter.gate.http.DockerAnswer;
import dev.waggle.manager.adapter.gate.http.JsonTree;
import dev.waggle.model.api.GoBoolean;
import dev.waggle.model.api.NetworkInspect;
import dev.waggle.node.AgentSocket;
import io.netty.handler.codec.http.HttpMethod;
import java.util.Map;
import java.util.Optional;
import org.jspecify.annotations.Nullable;

/** {@code docker network inspect}: a network of the swarm shows this host's containers on it. */
public final class NetworkInspection implements BlockingHandler {
  @Override
  public NextHop decide(ApiRequest request) {
    NetworkSearch search = NetworkSearch.of(request);
    String scope = request.value("scope");
    boolean swarmOnly = scope.equals("swarm");
    var match = search.find(request.name(), swarmOnly, request.value("verbose"));
    if (match instanceof NetworkSearch.OfSwarm found && (swarmOnly || scope.isEmpty())) {
      return withContainers(search, addDetails(request, found.network()), found.backingNetwork());
    }
    if (swarmOnly) {
      throw NetworkSearch.notFound(request.name());
    }
    return search.leaveToEngine(match, request.name());
  }

  /** On a worker, adds the details from the agent's table that the engine's network lacks. */
  private static NetworkInspect addDetails(ApiRequest request, NetworkInspect network) {
    return request.upstreams().isManager()
        ? network
        : TableNetworks.of(request.upstreams(), AgentSocket.TABLE)
            .addDetails(network, GoBoolean.lenient(request.value("verbose")));
  }

  private static NextHop withContainers(
      NetworkSearch search, NetworkInspect network, Optional<ListedNetwork> backingNetwork) {
    if (backingNetwork.isEmpty()) {
      return NextHop.json(network);
    }
    DockerAnswer answer =
        search.upstreams().engine(HttpMethod.GET, search.path(backingNetwork.get().id()));
    Map<String, @Nullable Object> onEngine = JsonTree.parse(answer);
    Map<String, @Nullable Object> result = JsonTree.parse(EngineJson.api().toJsonBytes(network));
    result.put("Containers", JsonTree.object(onEngine.get("Containers")));
    result.put("Labels", JsonTree.object(result.get("Labels")));
    if (!backingNetwork.get().isOverlay() && answer.status() == 200) {
      // With a local driver each engine has its own addresses and options.
      result.put("IPAM", onEngine.get("IPAM"));
      result.put("Options", onEngine.get("Options"));
    }
    return NextHop.json(result);
  }
}

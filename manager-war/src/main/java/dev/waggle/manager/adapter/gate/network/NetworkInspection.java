package dev.waggle.manager.adapter.gate.network;

import static java.util.concurrent.CompletableFuture.completedFuture;

import dev.waggle.json.EngineJson;
import dev.waggle.manager.adapter.gate.handler.ApiRequest;
import dev.waggle.manager.adapter.gate.handler.Handler;
import dev.waggle.manager.adapter.gate.handler.NextHop;
import dev.waggle.manager.adapter.gate.http.JsonTree;
import dev.waggle.model.api.GoBoolean;
import dev.waggle.model.api.NetworkInspect;
import dev.waggle.node.AgentSocket;
import io.netty.handler.codec.http.HttpMethod;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import org.jspecify.annotations.Nullable;

/** {@code docker network inspect}: a network of the swarm shows this host's containers on it. */
public final class NetworkInspection implements Handler {
  @Override
  public CompletableFuture<NextHop> handle(ApiRequest request) {
    NetworkSearch search = NetworkSearch.of(request);
    String scope = request.value("scope");
    boolean swarmOnly = scope.equals("swarm");
    return search
        .find(request.name(), swarmOnly, request.value("verbose"))
        .thenCompose(match -> {
          if (match instanceof NetworkSearch.OfSwarm found && (swarmOnly || scope.isEmpty())) {
            return addDetails(request, found.network())
                .thenCompose(network -> withContainers(search, network, found.backingNetwork()));
          }
          if (swarmOnly) {
            throw NetworkSearch.notFound(request.name());
          }
          return completedFuture(search.leaveToEngine(match, request.name()));
        });
  }

  /** On a worker, adds the details from the agent's table that the engine's network lacks. */
  private static CompletableFuture<NetworkInspect> addDetails(
      ApiRequest request, NetworkInspect network) {
    if (request.upstreams().isManager()) {
      return completedFuture(network);
    }
    boolean verbose = GoBoolean.lenient(request.value("verbose"));
    return TableNetworks.of(request.upstreams(), AgentSocket.TABLE)
        .thenApply(table -> table.addDetails(network, verbose));
  }

  private static CompletableFuture<NextHop> withContainers(
      NetworkSearch search, NetworkInspect network, Optional<ListedNetwork> backingNetwork) {
    if (backingNetwork.isEmpty()) {
      return completedFuture(NextHop.json(network));
    }
    return search
        .upstreams()
        .engine(HttpMethod.GET, search.path(backingNetwork.get().id()))
        .thenApply(answer -> {
          Map<String, @Nullable Object> onEngine = JsonTree.parse(answer);
          Map<String, @Nullable Object> result =
              JsonTree.parse(EngineJson.api().toJsonBytes(network));
          result.put("Containers", JsonTree.object(onEngine.get("Containers")));
          result.put("Labels", JsonTree.object(result.get("Labels")));
          if (!backingNetwork.get().isOverlay() && answer.status() == 200) {
            // With a local driver each engine has its own addresses and options.
            result.put("IPAM", onEngine.get("IPAM"));
            result.put("Options", onEngine.get("Options"));
          }
          return NextHop.json(result);
        });
  }
}

package dev.waggle.manager.adapter.gate.network;

import static java.util.concurrent.CompletableFuture.completedFuture;

import dev.waggle.json.EngineJson;
import dev.waggle.manager.adapter.gate.handler.ApiRequest;
import dev.waggle.manager.adapter.gate.handler.Handler;
import dev.waggle.manager.adapter.gate.handler.NextHop;
import dev.waggle.manager.adapter.gate.http.JsonTree;
import io.netty.handler.codec.http.HttpMethod;
import java.util.Map;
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
        .thenCompose(
            meant -> {
              if (meant instanceof NetworkSearch.OfSwarm found && (swarmOnly || scope.isEmpty())) {
                return withContainers(search, found);
              }
              if (swarmOnly) {
                throw NetworkSearch.notFound(request.name());
              }
              return completedFuture(search.leaveToEngine(meant, request.name()));
            });
  }

  private static CompletableFuture<NextHop> withContainers(
      NetworkSearch search, NetworkSearch.OfSwarm found) {
    if (found.standIn().isEmpty()) {
      return completedFuture(NextHop.json(found.network()));
    }
    return search
        .upstreams()
        .engine(HttpMethod.GET, search.path(found.standIn().get().id()))
        .thenApply(
            standIn -> {
              Map<String, @Nullable Object> shown =
                  JsonTree.parse(EngineJson.api().toJsonBytes(found.network()));
              shown.put("Containers", JsonTree.object(JsonTree.parse(standIn).get("Containers")));
              shown.put("Labels", JsonTree.object(shown.get("Labels")));
              return NextHop.json(shown);
            });
  }
}

package dev.waggle.manager.adapter.gate.engine;

import dev.waggle.manager.adapter.gate.handler.ApiRequest;
import dev.waggle.manager.adapter.gate.handler.Handler;
import dev.waggle.manager.adapter.gate.handler.NextHop;
import dev.waggle.manager.adapter.gate.http.DockerAnswer;
import dev.waggle.manager.adapter.gate.http.JsonTree;
import dev.waggle.node.SharedSocket;
import io.netty.handler.codec.http.HttpMethod;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/**
 * Creates a container that needs several engine requests: it has several networks on an engine
 * below API 1.44, it mounts the engine's socket, or it uses {@code VolumesFrom}.
 *
 * @param socket this node's socket for containers, once it is open
 */
public record ContainerCreation(Supplier<Optional<SharedSocket>> socket) implements Handler {
  private static final String MULTI_NETWORK_API = "1.44";

  @Override
  public boolean applies(ApiRequest request) {
    return request.engineLacks(MULTI_NETWORK_API) || socket.get().isPresent();
  }

  @Override
  public CompletableFuture<NextHop> handle(ApiRequest request) {
    Map<String, @Nullable Object> fields = JsonTree.parse(request.body());
    return socket
        .get()
        .map(shared -> new SocketLinks(request.upstreams(), shared).inspectVolumeSources(fields))
        .orElseGet(() -> CompletableFuture.completedFuture(Map.of()))
        .thenCompose(sources -> create(request, fields, sources));
  }

  private CompletableFuture<NextHop> create(
      ApiRequest request, Map<String, @Nullable Object> fields, Map<String, Object> sources) {
    if (request.engineLacks(MULTI_NETWORK_API) && ContainerEndpoints.needTranslation(fields)) {
      ContainerEndpoints endpoints = new ContainerEndpoints(fields, request.upstreams());
      byte[] firstBody = endpoints.withFirstOnly();
      return createRewritten(request, firstBody, sources)
          .orElseGet(() -> request.upstreams().engine(HttpMethod.POST, request.target(), firstBody))
          .thenCompose(endpoints::connectOthers)
          .thenApply(NextHop.Answered::new);
    }
    return createRewritten(request, request.body(), sources)
        .map(created -> created.<NextHop>thenApply(NextHop.Answered::new))
        .orElseGet(NextHop::unchanged);
  }

  /** Creates the container from the rewritten request; empty if no rewrite is needed. */
  private Optional<CompletableFuture<DockerAnswer>> createRewritten(
      ApiRequest request, byte[] body, Map<String, Object> sources) {
    return socket
        .get()
        .flatMap(shared ->
            ContainerRequest.of(body, shared, sources)
                .map(container ->
                    new SocketLinks(request.upstreams(), shared)
                        .create(request.target(), container)));
  }
}

package dev.waggle.manager.adapter.gate.engine;

import dev.waggle.manager.adapter.gate.handler.ApiRequest;
import dev.waggle.manager.adapter.gate.handler.BlockingHandler;
import dev.waggle.manager.adapter.gate.handler.NextHop;
import dev.waggle.manager.adapter.gate.http.DockerAnswer;
import dev.waggle.manager.adapter.gate.http.JsonTree;
import dev.waggle.node.SharedSocket;
import io.netty.handler.codec.http.HttpMethod;
import java.util.Map;
import java.util.Optional;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/**
 * Creates a container that needs several engine requests: it has several networks on an engine
 * below API 1.44, it mounts the engine's socket, or it uses {@code VolumesFrom}.
 *
 * @param socket this node's socket for containers, once it is open
 */
public record ContainerCreation(Supplier<Optional<SharedSocket>> socket)
    implements BlockingHandler {
  private static final String MULTI_NETWORK_API = "1.44";

  @Override
  public boolean applies(ApiRequest request) {
    return request.engineLacks(MULTI_NETWORK_API) || socket.get().isPresent();
  }

  @Override
  public NextHop decide(ApiRequest request) {
    Map<String, @Nullable Object> fields = JsonTree.parse(request.body());
    if (request.engineLacks(MULTI_NETWORK_API) && ContainerEndpoints.needTranslation(fields)) {
      ContainerEndpoints endpoints = new ContainerEndpoints(fields, request.upstreams());
      byte[] firstBody = endpoints.withFirstOnly();
      DockerAnswer created =
          createRewritten(request, fields, firstBody)
              .orElseGet(
                  () -> request.upstreams().engine(HttpMethod.POST, request.target(), firstBody));
      return new NextHop.Answered(endpoints.connectOthers(created));
    }
    return createRewritten(request, fields, request.body())
        .<NextHop>map(NextHop.Answered::new)
        .orElseGet(NextHop.Unchanged::new);
  }

  /** Creates the container from the rewritten request; empty if no rewrite is needed. */
  private Optional<DockerAnswer> createRewritten(
      ApiRequest request, Map<String, @Nullable Object> fields, byte[] body) {
    return socket
        .get()
        .flatMap(shared -> {
          SocketLinks links = new SocketLinks(request.upstreams(), shared);
          return ContainerRequest.of(body, shared, links.inspectVolumeSources(fields))
              .map(container -> links.create(request.target(), container));
        });
  }
}

package dev.waggle.manager.adapter.gate.network;

import static java.util.concurrent.CompletableFuture.completedFuture;

import dev.waggle.json.EngineJson;
import dev.waggle.json.MalformedJsonException;
import dev.waggle.manager.adapter.gate.handler.ApiRequest;
import dev.waggle.manager.adapter.gate.handler.Handler;
import dev.waggle.manager.adapter.gate.handler.NextHop;
import dev.waggle.model.spec.service.ServiceSpec;
import dev.waggle.model.validation.OlderApi;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;

/**
 * Moves a service's top-level {@code Networks}, which docker-py sets and API 1.44 ignores, into the
 * task template. With an older engine, a client uses 1.44 only because Waggle offers it, and must
 * not lose its networks. The gate does this so that it works with a leader of any release.
 */
public final class TopNetworks implements Handler {
  private static final String IGNORED_SINCE = "1.44";

  @Override
  public boolean applies(ApiRequest request) {
    return request.dialect().highest().isBelow(IGNORED_SINCE)
        && !request.isApiBelow(IGNORED_SINCE)
        && !request.isForwarded();
  }

  @Override
  public CompletableFuture<NextHop> handle(ApiRequest request) {
    return completedFuture(
        moveNetworks(request.body())
            .<NextHop>map(spec -> new NextHop.Rewritten(request.target(), spec))
            .orElseGet(NextHop.Unchanged::new));
  }

  /** Returns the spec with the networks in its task template; empty if nothing changes. */
  private static Optional<byte[]> moveNetworks(byte[] body) {
    ServiceSpec spec;
    try {
      spec = EngineJson.api().fromClient(body, ServiceSpec.class);
    } catch (MalformedJsonException _) {
      return Optional.empty(); // let the leader report the malformed spec
    }
    if (spec.networks().orElse(List.of()).isEmpty()
        || !spec.taskTemplateOrEmpty().networksOrEmpty().isEmpty()) {
      return Optional.empty();
    }
    return Optional.of(EngineJson.api().toJsonBytes(OlderApi.unversioned(spec)));
  }
}

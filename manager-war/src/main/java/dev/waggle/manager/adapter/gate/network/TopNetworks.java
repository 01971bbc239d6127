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
 * {@code Networks} at the top of a service, where docker-py puts them. API 1.44 ignores them.
 * Beside an older engine a client has that version only because Waggle offers it, and must not lose
 * its networks for that. The gate moves them, so that a leader of any release sees them.
 */
public final class TopNetworks implements Handler {
  private static final String IGNORED_SINCE = "1.44";

  @Override
  public boolean applies(ApiRequest request) {
    return request.dialect().highest().isBelow(IGNORED_SINCE)
        && !request.isBelow(IGNORED_SINCE)
        && !request.isForwarded();
  }

  @Override
  public CompletableFuture<NextHop> handle(ApiRequest request) {
    return completedFuture(
        moved(request.body())
            .<NextHop>map(spec -> new NextHop.Rewritten(request.target(), spec))
            .orElseGet(NextHop.Unchanged::new));
  }

  /** The spec with them in its task template; empty if it is to stay as it is. */
  private static Optional<byte[]> moved(byte[] body) {
    ServiceSpec spec;
    try {
      spec = EngineJson.api().fromClient(body, ServiceSpec.class);
    } catch (MalformedJsonException e) {
      return Optional.empty(); // the leader says what is wrong with it
    }
    if (spec.networks().orElse(List.of()).isEmpty()
        || !spec.taskTemplateOrEmpty().networksOrEmpty().isEmpty()) {
      return Optional.empty();
    }
    return Optional.of(EngineJson.api().toJsonBytes(OlderApi.unversioned(spec)));
  }
}

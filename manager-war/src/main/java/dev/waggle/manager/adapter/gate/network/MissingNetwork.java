package dev.waggle.manager.adapter.gate.network;

import dev.waggle.manager.adapter.gate.handler.ApiRequest;
import dev.waggle.manager.adapter.gate.handler.Handler;
import dev.waggle.manager.adapter.gate.handler.NextHop;
import dev.waggle.manager.adapter.gate.http.DockerAnswer;
import dev.waggle.protocol.Headers;
import io.netty.handler.codec.http.HttpResponse;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.function.Supplier;

/**
 * Corrects the error for a service on a network that the swarm lacks. Docker has a different error
 * if it is a network of the client's host, which the leader cannot know.
 */
public final class MissingNetwork implements Handler {
  @Override
  public boolean needsBody() {
    return false;
  }

  @Override
  public CompletableFuture<NextHop> handle(ApiRequest request) {
    return NextHop.unchanged();
  }

  @Override
  public Optional<CompletableFuture<NextHop>> replaceAnswer(
      ApiRequest request, HttpResponse answer) {
    String reference = answer.headers().get(Headers.MISSING_NETWORK);
    if (reference == null || request.isForwarded()) {
      return Optional.empty();
    }
    NetworkSearch search = NetworkSearch.of(request);
    Supplier<NextHop> corrected =
        () -> new NextHop.Answered(refusal(reference, search.hostNetworks(search.listEngine())));
    return Optional.of(request.upstreams().fork(corrected));
  }

  private static DockerAnswer refusal(String reference, List<ListedNetwork> hostNetworks) {
    return hostNetworks.stream()
        .filter(n ->
            n.name().equals(reference)
                || reference.length() >= NetworkSearch.SHORT_ID && n.id().startsWith(reference))
        .findFirst()
        .map(local ->
            DockerAnswer.error(
                403,
                "The network "
                    + local.name()
                    + " cannot be used with services. Only networks scoped to the swarm can be"
                    + " used, such as those created with the overlay driver."))
        .orElse(DockerAnswer.error(500, "network " + reference + " not found"));
  }
}

package dev.waggle.manager.adapter.gate.network;

import dev.waggle.manager.adapter.gate.handler.ApiRequest;
import dev.waggle.manager.adapter.gate.handler.Handler;
import dev.waggle.manager.adapter.gate.handler.NextHop;
import dev.waggle.protocol.network.Attach.Step;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;

/**
 * {@code docker build --network}: has the agent create the swarm network on this engine. The engine
 * picks the build containers' addresses itself, so the agent's reservation is left to expire.
 */
public final class BuildNetwork implements Handler {
  @Override
  public boolean needsBody() {
    return false;
  }

  @Override
  public CompletableFuture<NextHop> handle(ApiRequest request) {
    return new Attachment(request.upstreams())
        .admit(request.value("networkmode"), Optional.empty(), Step.START)
        .thenCompose(_ -> NextHop.unchanged());
  }
}

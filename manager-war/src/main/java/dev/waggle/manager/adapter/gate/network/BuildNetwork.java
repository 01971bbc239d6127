package dev.waggle.manager.adapter.gate.network;

import dev.waggle.manager.adapter.gate.handler.ApiRequest;
import dev.waggle.manager.adapter.gate.handler.BlockingHandler;
import dev.waggle.manager.adapter.gate.handler.NextHop;
import dev.waggle.protocol.network.Attach.Step;
import java.util.Optional;

/**
 * {@code docker build --network}: has the agent create the swarm network on this engine. The engine
 * picks the build containers' addresses itself, so the agent's reservation is left to expire.
 */
public final class BuildNetwork implements BlockingHandler {
  @Override
  public boolean needsBody() {
    return false;
  }

  @Override
  public NextHop decide(ApiRequest request) {
    new Attachment(request.upstreams())
        .admit(request.value("networkmode"), Optional.empty(), Step.START);
    return new NextHop.Unchanged();
  }
}

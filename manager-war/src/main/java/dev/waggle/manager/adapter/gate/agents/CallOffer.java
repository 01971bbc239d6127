package dev.waggle.manager.adapter.gate.agents;

import dev.waggle.manager.adapter.gate.handler.ApiRequest;
import dev.waggle.manager.adapter.gate.handler.Handler;
import dev.waggle.manager.adapter.gate.handler.NextHop;
import dev.waggle.manager.adapter.gate.http.Refusal;
import dev.waggle.model.id.NodeId;
import dev.waggle.model.meta.Release;
import dev.waggle.protocol.logs.LogSearch;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;

/** Accepts a reverse connection from an agent, on which this manager can call it later. */
public record CallOffer(NodeCalls calls, HeartbeatReceiver sessions) implements Handler {
  @Override
  public CompletableFuture<NextHop> handle(ApiRequest request) {
    Optional<NodeId> node = calls.memberId(request.caller());
    if (node.isEmpty() || request.isForwarded()) {
      throw new Refusal(403, "this route needs the certificate of a node that this manager knows");
    }
    if (request.value(LogSearch.OFFER).isEmpty()) {
      sessions.onOldOffer(node.get());
      throw new Refusal(409, Release.tooOld("node " + node.get()));
    }
    return NextHop.takenOver(client -> () -> calls.addIdle(node.get(), client));
  }
}

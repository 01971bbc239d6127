package dev.waggle.manager.adapter.gate.agents;

import dev.waggle.json.MalformedJsonException;
import dev.waggle.manager.adapter.gate.access.Caller;
import dev.waggle.manager.adapter.gate.access.Route;
import dev.waggle.manager.adapter.gate.handler.ApiRequest;
import dev.waggle.manager.adapter.gate.handler.Handler;
import dev.waggle.manager.adapter.gate.handler.NextHop;
import dev.waggle.manager.adapter.gate.http.DockerAnswer;
import dev.waggle.manager.adapter.gate.http.Refusal;
import dev.waggle.manager.core.agents.dispatch.Dispatcher.HeartbeatResult;
import dev.waggle.model.id.Ids;
import dev.waggle.model.id.NodeId;
import dev.waggle.node.HeartbeatCodec;
import dev.waggle.protocol.AgentMessage.Heartbeat;
import dev.waggle.protocol.SessionId;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;

/**
 * Answers heartbeat requests in the gate. A node without a heartbeat stream sends one per second,
 * and passing through the application server would be most of their cost. Requests that come from
 * no node, or name no session, are left to the server.
 */
public record HeartbeatHandler(HeartbeatReceiver heartbeats) implements Handler {
  private static final DockerAnswer ACCEPTED = new DockerAnswer(204, "");
  static final DockerAnswer SESSION_OVER =
      DockerAnswer.error(404, "the session is over: open a new one");

  @Override
  public CompletableFuture<NextHop> handle(ApiRequest request) {
    Optional<NodeId> node = callingNode(request);
    if (node.isEmpty()) {
      return NextHop.unchanged();
    }
    CompletableFuture<NextHop> answer = new CompletableFuture<>();
    heartbeats.receive(
        node.get(),
        new SessionId(request.name()),
        parse(request.body()),
        result ->
            answer.complete(
                new NextHop.Answered(
                    result == HeartbeatResult.ACCEPTED ? ACCEPTED : SESSION_OVER)));
    return answer;
  }

  /** Returns the calling node; empty if the request is invalid or must go to the leader. */
  static Optional<NodeId> callingNode(ApiRequest request) {
    Caller origin = request.origin();
    if (request.route() instanceof Route.AtLeader && request.upstreams().isFollower()
        || !(origin instanceof Caller.Node node)
        || !Ids.isWellFormed(node.id())
        || !Ids.isWellFormed(request.name())) {
      return Optional.empty();
    }
    return Optional.of(new NodeId(node.id()));
  }

  private static Heartbeat parse(byte[] body) {
    if (body.length > Heartbeat.MAX_BYTES) {
      throw new Refusal(413, "heartbeat too large: at most " + Heartbeat.MAX_BYTES + " bytes");
    }
    try {
      return HeartbeatCodec.parse(body);
    } catch (MalformedJsonException | IllegalArgumentException e) {
      throw new Refusal(400, String.valueOf(e.getMessage()));
    }
  }
}

package dev.waggle.manager.adapter.gate.handler;

import static java.util.concurrent.CompletableFuture.completedFuture;

import dev.waggle.json.EngineJson;
import dev.waggle.manager.adapter.gate.http.DockerAnswer;
import dev.waggle.manager.adapter.gate.http.Refusal;
import dev.waggle.manager.adapter.gate.upstream.Target;
import dev.waggle.manager.core.state.decision.RejectedException;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionException;
import java.util.function.Function;

/** A {@link Handler}'s decision on a request. */
public sealed interface NextHop {

  /** Passes the request to the next matching handler, and finally to its route. */
  record Unchanged() implements NextHop {}

  /** Like {@link Unchanged}, with a new target and body. The handler must have read the body. */
  record Rewritten(String target, byte[] body) implements NextHop {}

  /** Answers the request in the gate. */
  record Answered(DockerAnswer answer) implements NextHop {}

  /** Sends the request to the leader, with this target. */
  record ToLeader(String target) implements NextHop {}

  /** Sends the request to the engine of another node. */
  record ToNode(Target.RemoteEngine target) implements NextHop {}

  /** The handler writes to the client's connection itself. */
  record TakenOver(Function<ClientConnection, Responder> responder) implements NextHop {}

  static CompletableFuture<NextHop> unchanged() {
    return completedFuture(new Unchanged());
  }

  static CompletableFuture<NextHop> takenOver(Function<ClientConnection, Responder> responder) {
    return completedFuture(new TakenOver(responder));
  }

  static NextHop json(Object value) {
    return new Answered(new DockerAnswer(200, EngineJson.api().toJson(value) + "\n"));
  }

  /** The answer to a request whose handler has failed. */
  static Answered failed(Throwable failure) {
    Throwable cause = failure instanceof CompletionException ? failure.getCause() : failure;
    if (cause instanceof Refusal refusal) {
      return new Answered(refusal.answer());
    }
    return new Answered(
        cause instanceof RejectedException badRequest
            ? DockerAnswer.error(400, badRequest.rejection().message())
            : DockerAnswer.error(
                500, "cannot read the answer of this node's engine or manager: " + cause));
  }
}

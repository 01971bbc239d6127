package dev.waggle.manager.adapter.gate.handler;

import io.netty.handler.codec.http.HttpResponse;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;

/**
 * Answers, rewrites or redirects a request that the gate would otherwise just forward. One instance
 * serves all requests of its row in the {@link HandlerTable}. It runs on the request's event loop
 * and must not block; a {@link BlockingHandler} may.
 */
@FunctionalInterface
public interface Handler {

  /** Decides on the request. To refuse it, throw a {@code Refusal} or fail with one. */
  CompletableFuture<NextHop> handle(ApiRequest request);

  /** Whether {@link #handle} is called; decided before the body is read. */
  default boolean applies(ApiRequest request) {
    return true;
  }

  /**
   * Whether {@link #handle} waits for the whole body, which then has a size limit. If no handler
   * needs it, a body streams to the engine.
   */
  default boolean needsBody() {
    return true;
  }

  /** Called when the request goes to this node's engine. */
  default void onSentToEngine(ApiRequest request, ClientConnection client) {}

  /**
   * Returns the replacement for a manager's answer: a {@link NextHop.Answered} or a {@link
   * NextHop.TakenOver}. Empty if the client gets the answer unchanged.
   */
  default Optional<CompletableFuture<NextHop>> replaceAnswer(
      ApiRequest request, HttpResponse answer) {
    return Optional.empty();
  }

  /**
   * Returns a filter for an answer with status 200, from any node's engine or from another handler.
   * Empty if the client gets the answer unchanged.
   */
  default Optional<AnswerFilter> filterAnswer(ApiRequest request) {
    return Optional.empty();
  }
}

package dev.waggle.manager.adapter.gate.handler;

import java.util.concurrent.CompletableFuture;

/** A handler that waits for its upstreams. Each request gets a thread of its own. */
public interface BlockingHandler extends Handler {
  /** Decides on the request. To refuse it, throw a {@code Refusal}. */
  NextHop decide(ApiRequest request);

  @Override
  default CompletableFuture<NextHop> handle(ApiRequest request) {
    return request.upstreams().fork(() -> decide(request));
  }
}

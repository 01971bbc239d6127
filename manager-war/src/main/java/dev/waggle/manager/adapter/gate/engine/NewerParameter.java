package dev.waggle.manager.adapter.gate.engine;

import dev.waggle.manager.adapter.gate.handler.ApiRequest;
import dev.waggle.manager.adapter.gate.handler.Handler;
import dev.waggle.manager.adapter.gate.handler.NextHop;
import java.util.concurrent.CompletableFuture;

/**
 * Refuses a query parameter that the host's engine is too old for. The engine would ignore it and,
 * for example, remove all platforms of an image. Harmless options are not refused, because programs
 * send them to any engine.
 *
 * @param since the API version that has introduced it
 */
public record NewerParameter(String name, String since) implements Handler {
  @Override
  public boolean needsBody() {
    return false;
  }

  @Override
  public CompletableFuture<NextHop> handle(ApiRequest request) {
    if (request.engineLacks(since) && request.values(name).stream().anyMatch(NewerOptions::isSet)) {
      throw NewerOptions.refusal(request, name, since);
    }
    return NextHop.unchanged();
  }
}

package dev.waggle.manager.adapter.gate.engine;

import dev.waggle.manager.adapter.gate.handler.ApiRequest;
import dev.waggle.manager.adapter.gate.handler.Handler;
import dev.waggle.manager.adapter.gate.handler.NextHop;
import java.util.concurrent.CompletableFuture;

/** Refuses {@code --platform} in {@code docker save} and {@code load} if the engine is too old. */
public final class ImagePlatforms implements Handler {
  private static final NewerParameter PLATFORM = new NewerParameter("platform", "1.48");
  private static final String SEVERAL_SINCE = "1.52";

  @Override
  public boolean needsBody() {
    return false;
  }

  @Override
  public CompletableFuture<NextHop> handle(ApiRequest request) {
    CompletableFuture<NextHop> next = PLATFORM.handle(request);
    if (request.engineLacks(SEVERAL_SINCE) && request.values(PLATFORM.name()).size() > 1) {
      throw NewerOptions.refusal(request, "more than one platform", SEVERAL_SINCE);
    }
    return next;
  }
}

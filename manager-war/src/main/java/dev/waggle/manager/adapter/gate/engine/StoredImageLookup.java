package dev.waggle.manager.adapter.gate.engine;

import dev.waggle.manager.adapter.gate.handler.ApiRequest;
import dev.waggle.manager.adapter.gate.handler.Handler;
import dev.waggle.manager.adapter.gate.handler.NextHop;
import dev.waggle.manager.adapter.gate.http.DockerAnswer;
import java.util.concurrent.CompletableFuture;

/**
 * Answers the registry look-up of a stored image. Without a digest, Docker's clients keep the name
 * as it is, and do not warn. The leader refuses an unknown name.
 */
public final class StoredImageLookup implements Handler {
  private static final DockerAnswer NO_DIGEST =
      new DockerAnswer(200, "{\"Descriptor\":{\"digest\":\"\"},\"Platforms\":[]}\n");

  @Override
  public CompletableFuture<NextHop> handle(ApiRequest request) {
    return CompletableFuture.completedFuture(new NextHop.Answered(NO_DIGEST));
  }
}

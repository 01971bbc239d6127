package dev.waggle.manager.adapter.gate.images;

import dev.waggle.manager.adapter.gate.access.Caller;
import dev.waggle.manager.adapter.gate.handler.ApiRequest;
import dev.waggle.manager.adapter.gate.handler.ClientConnection;
import dev.waggle.manager.adapter.gate.handler.Handler;
import dev.waggle.manager.adapter.gate.handler.NextHop;
import dev.waggle.manager.adapter.gate.handler.Progress;
import dev.waggle.manager.adapter.gate.handler.ProgressAnswer;
import dev.waggle.manager.adapter.gate.http.Refusal;
import dev.waggle.model.image.ImageAdded;
import io.netty.handler.codec.http.HttpMethod;
import io.netty.handler.codec.http.HttpUtil;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.Executor;
import java.util.concurrent.Semaphore;
import java.util.function.Supplier;

/** Takes an image that a client has built on its own engine, and tells the terms on GET. */
final class UploadHandler implements Handler {
  /** For the keys of each stack, and for all operators. So slow clients block no other stack. */
  private static final int AT_ONCE = 4;

  private final Supplier<Images> images;
  private final Executor threads;
  private final Map<Optional<String>, Semaphore> running = new ConcurrentHashMap<>();

  UploadHandler(Supplier<Images> images, Executor threads) {
    this.images = images;
    this.threads = threads;
  }

  private static Optional<String> stack(ApiRequest request) {
    return request.origin() instanceof Caller.Key key ? Optional.of(key.stack()) : Optional.empty();
  }

  @Override
  public boolean needsBody() {
    return false;
  }

  @Override
  public CompletableFuture<NextHop> handle(ApiRequest request) {
    return request.head().method().equals(HttpMethod.POST) ? upload(request) : terms(request);
  }

  private CompletableFuture<NextHop> terms(ApiRequest request) {
    boolean withLayers = !request.value("layers").isEmpty();
    return CompletableFuture.supplyAsync(
        () -> NextHop.json(images.get().terms(stack(request), withLayers)), threads);
  }

  private CompletableFuture<NextHop> upload(ApiRequest request) {
    String size = request.value("size");
    if (!size.matches("\\d{1,18}") || request.value("repository").isEmpty()) {
      throw new Refusal(400, "an upload needs the parameters repository, config and size");
    }
    Images.Upload upload =
        new Images.Upload(
            request.value("repository"),
            request.value("config"),
            Long.parseLong(size),
            stack(request),
            request.actor());
    long length = HttpUtil.getContentLength(request.head(), 0L);
    return NextHop.takenOver(client ->
        new ProgressAnswer(
            client,
            request,
            threads,
            "store the image",
            progress -> receive(upload, client, length, progress)));
  }

  private ImageAdded receive(
      Images.Upload upload, ClientConnection client, long length, Progress progress)
      throws InterruptedException {
    Semaphore turns = running.computeIfAbsent(upload.stack(), _ -> new Semaphore(AT_ONCE));
    if (!turns.tryAcquire()) {
      throw new Refusal(429, AT_ONCE + " uploads are running: try again when one has ended");
    }
    try {
      return images.get().upload(upload, new UploadBody(client, length, progress), progress);
    } finally {
      turns.release();
    }
  }
}

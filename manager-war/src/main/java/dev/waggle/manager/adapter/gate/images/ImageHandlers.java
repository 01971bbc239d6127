package dev.waggle.manager.adapter.gate.images;

import dev.waggle.manager.adapter.gate.access.Caller;
import dev.waggle.manager.adapter.gate.handler.ApiRequest;
import dev.waggle.manager.adapter.gate.handler.Handler;
import dev.waggle.manager.adapter.gate.handler.NextHop;
import dev.waggle.manager.adapter.gate.handler.Progress;
import dev.waggle.manager.adapter.gate.handler.ProgressAnswer;
import dev.waggle.manager.adapter.gate.http.Refusal;
import dev.waggle.manager.core.membership.cluster.LocalSwarm;
import dev.waggle.model.id.NodeId;
import dev.waggle.model.image.Blob;
import dev.waggle.model.image.ImageAdded;
import dev.waggle.node.Threads;
import java.util.Optional;
import java.util.OptionalLong;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.concurrent.TimeUnit;

/** The handlers of stored images. Their threads keep disk and engine I/O off the event loops. */
public final class ImageHandlers implements AutoCloseable {
  private final ExecutorService adders = Threads.pool("gate-image-add", 8);
  private final ExecutorService readers = Threads.pool("gate-image-read", 4);
  private final ExecutorService uploaders =
      Executors.newCachedThreadPool(work -> Threads.daemon("gate-image-upload", work));
  private final UploadHandler uploads = new UploadHandler(this::images, uploaders);
  private volatile Optional<Images> source = Optional.empty();

  private final BuildWatch builds =
      new BuildWatch(() -> source.map(Images::freeBytes).orElse(OptionalLong.empty()));

  public void setSource(Images images) {
    source = Optional.of(images);
  }

  public Handler builds() {
    return builds;
  }

  public Handler uploads() {
    return uploads;
  }

  private Images images() {
    return source.orElseThrow(() -> new Refusal(503, LocalSwarm.MANAGER_NOT_READY));
  }

  public CompletableFuture<NextHop> add(ApiRequest request) {
    return NextHop.takenOver(client ->
        new ProgressAnswer(
            client, request, adders, "store the image", progress -> add(request, progress)));
  }

  private ImageAdded add(ApiRequest request, Progress progress) throws InterruptedException {
    try {
      return images()
          .add(request.value("source"), request.value("repository"), request.actor(), progress);
    } catch (Refusal e) {
      // BuildKit's connection cannot carry the reason, so the client asks for the missing image.
      throw builds.recentEnd().orElse(e);
    }
  }

  public CompletableFuture<NextHop> read(ApiRequest request) {
    String[] path = request.name().split("/", -1);
    Optional<Blob> readable =
        path.length == 2 && request.origin() instanceof Caller.Node node
            ? images().readable(new NodeId(node.id()), path[0], path[1])
            : Optional.empty();
    Blob blob =
        readable.orElseThrow(
            () -> new Refusal(404, "no such image, or this node has no task that uses it"));
    return NextHop.takenOver(client -> new BlobAnswer(client, request, blob, images(), readers));
  }

  public CompletableFuture<NextHop> copyStatus(ApiRequest request) {
    return CompletableFuture.completedFuture(
        NextHop.json(images().copyStatus(request.value("name"))));
  }

  /** Waits briefly for adds to delete their spools. */
  @Override
  public void close() {
    readers.shutdown();
    adders.shutdownNow();
    uploaders.shutdownNow();
    try {
      adders.awaitTermination(2, TimeUnit.SECONDS);
      uploaders.awaitTermination(2, TimeUnit.SECONDS);
    } catch (InterruptedException _) {
      Thread.currentThread().interrupt();
    }
  }
}

package dev.waggle.manager.app.images;

import dev.waggle.json.EngineJson;
import dev.waggle.manager.adapter.gate.images.Images;
import dev.waggle.manager.app.manager.CurrentManager;
import dev.waggle.manager.app.manager.LeaderCalls;
import dev.waggle.manager.app.manager.PeerHttp;
import dev.waggle.manager.core.commands.image.ImageChange;
import dev.waggle.model.image.Blob;
import dev.waggle.model.object.Node;
import dev.waggle.model.object.StoredImage;
import dev.waggle.node.LocalHttp;
import dev.waggle.node.LocalHttpExchange;
import dev.waggle.protocol.Paths;
import java.io.IOException;
import java.net.Socket;
import java.time.Duration;
import java.util.concurrent.CompletableFuture;
import java.util.stream.Stream;

/** Requests about stored images to the other managers. Thread-safe. */
final class ImagePeers {
  static final Images.CopyStatus UNREACHABLE = new Images.CopyStatus(0, 0, "does not answer");

  private static final Duration SILENCE = Duration.ofSeconds(15);
  private static final Duration TRANSFER_TIMEOUT = Duration.ofDays(1);

  private final CurrentManager manager;
  private final PeerHttp http;
  private final LeaderCalls leader;

  ImagePeers(CurrentManager manager, PeerHttp http) {
    this.manager = manager;
    this.http = http;
    this.leader = new LeaderCalls(manager, http, Paths.IMAGE_CHANGES);
  }

  /** Returns a log index at which the state has the change. */
  long submit(ImageChange change) {
    return leader
        .submit(
            new ImageChange.RequestBody(change),
            () -> change.commit(manager),
            answer -> EngineJson.api().fromJson(answer, ImageChange.Committed.class))
        .index();
  }

  CompletableFuture<Images.CopyStatus> copyStatus(Node other, StoredImage image) {
    return other
        .bookkeeping()
        .clusterAddr()
        .map(address -> http.get(address, Paths.IMAGE_COPY + "?name=" + image.key(), SILENCE))
        .orElseGet(() -> CompletableFuture.failedFuture(new IOException("no address")))
        .thenApply(answer ->
            answer.isSuccess()
                ? EngineJson.api().fromJson(answer.body(), Images.CopyStatus.class)
                : UNREACHABLE)
        .exceptionally(_ -> UNREACHABLE);
  }

  Socket connect(Node holder) throws IOException {
    return http.connect(
        holder.bookkeeping().clusterAddr().orElseThrow(() -> new IOException("no address")),
        SILENCE);
  }

  static LocalHttpExchange get(Socket holder, StoredImage image, Blob blob, long offset)
      throws IOException {
    String part = blob.equals(image.content().manifest()) ? Paths.MANIFEST : blob.digest();
    String path = String.join("/", Paths.AGENT_IMAGES, image.name().hash(), part);
    holder
        .getOutputStream()
        .write(LocalHttp.request("GET", path, "", Stream.of("Range: bytes=" + offset + "-")));
    return new LocalHttpExchange(holder.getInputStream(), TRANSFER_TIMEOUT, _ -> {});
  }
}

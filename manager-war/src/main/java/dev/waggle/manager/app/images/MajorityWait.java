package dev.waggle.manager.app.images;

import dev.waggle.manager.adapter.gate.handler.Progress;
import dev.waggle.manager.adapter.gate.http.Refusal;
import dev.waggle.manager.adapter.gate.images.Images.CopyStatus;
import dev.waggle.manager.core.deciders.image.ImageCopies;
import dev.waggle.manager.core.state.ClusterState;
import dev.waggle.model.id.NodeId;
import dev.waggle.model.object.Node;
import dev.waggle.model.object.StoredImage;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.function.BiFunction;
import java.util.stream.Collectors;

/** One add's wait for the copies of a majority of the managers. */
final class MajorityWait {
  private static final long STALL_MILLIS = 60_000;
  private static final long POLL_MILLIS = 500;

  private final BiFunction<Node, StoredImage, CompletableFuture<CopyStatus>> ask;
  private final Progress progress;
  private final Map<NodeId, CompletableFuture<CopyStatus>> polls = new HashMap<>();
  private final Map<NodeId, CopyStatus> statuses = new HashMap<>();
  private long polledAt;
  private long advancedAt;

  MajorityWait(
      BiFunction<Node, StoredImage, CompletableFuture<CopyStatus>> ask,
      Progress progress,
      long nowMillis) {
    this.ask = ask;
    this.progress = progress;
    this.polledAt = nowMillis;
    this.advancedAt = nowMillis;
  }

  /**
   * @throws Refusal after a minute in which no manager without a copy has received a byte
   */
  boolean isOver(ClusterState state, StoredImage image, long nowMillis) {
    if (ImageCopies.hasMajority(state, image)) {
      return true;
    }
    if (nowMillis - polledAt >= POLL_MILLIS) {
      polledAt = nowMillis;
      List<Node> lacking = ImageCopies.lacking(state, image);
      lacking.forEach(manager -> poll(manager, image));
      if (isStalled(nowMillis)) {
        throw new Refusal(
            503,
            image.key()
                + " needs a copy on a majority of the managers, and these made no progress for a minute: "
                + lacking.stream().map(this::describe).collect(Collectors.joining(", "))
                + ". Check them, and try again");
      }
    }
    return false;
  }

  boolean isStalled(long nowMillis) {
    return nowMillis - advancedAt >= STALL_MILLIS;
  }

  private void poll(Node manager, StoredImage image) {
    CompletableFuture<CopyStatus> poll =
        polls.computeIfAbsent(manager.id(), _ -> ask.apply(manager, image));
    if (!poll.isDone()) {
      return;
    }
    polls.put(manager.id(), ask.apply(manager, image));
    CopyStatus status = poll.join();
    CopyStatus before = statuses.put(manager.id(), status);
    boolean advanced =
        before != null
            && !before.equals(ImagePeers.UNREACHABLE)
            && status.received() > before.received();
    if (advanced) {
      advancedAt = polledAt;
    }
    String text = advanced || status.error().isEmpty() ? "Copying" : "Waiting: " + status.error();
    progress.report(manager.displayName(), text, status.bytes(), image.content().size());
  }

  private String describe(Node manager) {
    String error = statuses.getOrDefault(manager.id(), ImagePeers.UNREACHABLE).error();
    return manager.displayName() + (error.isEmpty() ? "" : " (" + error + ")");
  }
}

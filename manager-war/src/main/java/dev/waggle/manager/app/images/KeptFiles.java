package dev.waggle.manager.app.images;

import dev.waggle.manager.core.deciders.image.ImageCopies;
import dev.waggle.manager.core.state.ClusterState;
import dev.waggle.model.id.NodeId;
import dev.waggle.model.image.Blob;
import dev.waggle.model.image.ImageContent;
import dev.waggle.model.object.StoredImage;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/** Decides which image files a sweep must leave. Thread-safe. */
final class KeptFiles {
  private static final long UNCONFIRMED_MILLIS = 3_600_000;

  private final Map<ImageContent, Long> submittedAt = new ConcurrentHashMap<>();

  /** The leader may list the image before this manager knows, even if the add fails. */
  void submitted(ImageContent content, long nowMillis) {
    submittedAt.put(content, nowMillis);
  }

  void applied(ImageContent content) {
    submittedAt.remove(content);
  }

  /** Empty means all. */
  Optional<Set<String>> onManager(ClusterState recent, long nowMillis) {
    submittedAt.values().removeIf(then -> nowMillis - then >= UNCONFIRMED_MILLIS);
    return ImageCopies.digestsToKeep(recent)
        .map(listed ->
            Stream.concat(listed.stream(), digests(submittedAt.keySet().stream()))
                .collect(Collectors.toSet()));
  }

  /**
   * The last copies. Empty means all: a state without the demotion may name holders that are gone.
   */
  static Optional<Set<String>> onWorker(ClusterState last, NodeId self) {
    Stream<ImageContent> lost =
        last.images().stream()
            .filter(image -> ImageCopies.isLost(last, image.key()))
            .map(StoredImage::content);
    boolean isDemoted =
        last.nodes().get(self).filter(node -> !ImageCopies.mayHold(node)).isPresent();
    return isDemoted ? Optional.of(digests(lost).collect(Collectors.toSet())) : Optional.empty();
  }

  private static Stream<String> digests(Stream<ImageContent> images) {
    return images.flatMap(content -> content.blobs().stream()).map(Blob::digest);
  }
}

package dev.waggle.manager.core.deciders.image;

import dev.waggle.manager.core.state.ClusterState;
import dev.waggle.model.id.NodeId;
import dev.waggle.model.image.Blob;
import dev.waggle.model.meta.Words;
import dev.waggle.model.object.Cluster;
import dev.waggle.model.object.Node;
import dev.waggle.model.object.StoredImage;
import java.util.Comparator;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.stream.Collectors;

/** Which managers hold a stored image, and what each must fetch and keep. */
public final class ImageCopies {
  public static final String REMEDY =
      "Build and deploy again, or copy a saved directory \"images\" into a manager's data directory";

  private ImageCopies() {}

  /** A manager loses its raft id when it is demoted, or left behind by a forced new cluster. */
  public static boolean mayHold(Node node) {
    return node.bookkeeping().raftId().isPresent();
  }

  public static List<Node> holders(ClusterState state, StoredImage image) {
    return image.holders().stream()
        .flatMap(id -> state.nodes().get(id).stream())
        .filter(ImageCopies::mayHold)
        .toList();
  }

  public static List<Node> lacking(ClusterState state, StoredImage image) {
    return state.nodes().stream()
        .filter(node -> mayHold(node) && !image.holders().contains(node.id()))
        .toList();
  }

  /** Whether each quorum of the managers includes a holder. */
  public static boolean hasMajority(ClusterState state, StoredImage image) {
    return holders(state, image).size() > lacking(state, image).size();
  }

  /** The images that do not list this manager. The newest comes first: a deploy may wait for it. */
  public static List<StoredImage> toFetch(ClusterState state, NodeId self) {
    boolean mayHold = state.nodes().get(self).filter(ImageCopies::mayHold).isPresent();
    return state.images().stream()
        .filter(image -> mayHold && !image.holders().contains(self))
        .sorted(Comparator.comparing(StoredImage::createdAt).reversed())
        .toList();
  }

  /**
   * The files that a manager needs. Empty if none may go: before the first entry, and while a
   * restore waits.
   */
  public static Optional<Set<String>> digestsToKeep(ClusterState state) {
    Cluster cluster = state.cluster().orElse(null);
    if (cluster == null
        || cluster.bookkeeping().restoration().filter(Cluster.Restoration::holding).isPresent()) {
      return Optional.empty();
    }
    return Optional.of(
        state.images().stream()
            .flatMap(image -> image.content().blobs().stream())
            .map(Blob::digest)
            .collect(Collectors.toSet()));
  }

  /** Whether this is a stored image that no manager holds. */
  public static boolean isLost(ClusterState state, String image) {
    return state.images().get(image).filter(found -> holders(state, found).isEmpty()).isPresent();
  }

  public static String lossText(List<String> images) {
    return "no manager has a copy of %s %s, so only nodes that have pulled %s can start tasks"
        .formatted(
            Words.plural(images.size(), "image"),
            Words.names(images),
            Words.form(images.size(), "it", "them"));
  }

  /** For {@code docker info}: the lost images that services should run. */
  public static Optional<String> warning(ClusterState state) {
    List<String> lost =
        state.services().stream()
            .map(service -> service.spec().imageOrEmpty())
            .filter(image -> isLost(state, image))
            .distinct()
            .sorted()
            .toList();
    return lost.isEmpty()
        ? Optional.empty()
        : Optional.of("WARNING: " + lossText(lost) + ". " + REMEDY + ".");
  }
}

package dev.waggle.manager.core.deciders.image;

import dev.waggle.manager.core.state.ClusterState;
import dev.waggle.manager.core.state.Draft;
import dev.waggle.manager.core.state.slot.DesiredState;
import dev.waggle.model.id.NodeId;
import dev.waggle.model.image.Blob;
import dev.waggle.model.object.Node;
import dev.waggle.model.object.Service;
import dev.waggle.model.object.StoredImage;
import dev.waggle.model.object.Task;
import dev.waggle.model.task.TaskState;
import dev.waggle.protocol.Paths;
import java.util.Optional;
import java.util.stream.Stream;

/** Who may read a stored image. It follows from the state, so that each manager can serve. */
public final class ImageAccess {
  private ImageAccess() {}

  /**
   * Returns the file if it belongs to an image with this hash that the node may read.
   *
   * @param part a digest, or {@link Paths#MANIFEST}
   */
  public static Optional<Blob> readable(
      ClusterState state, NodeId caller, String hash, String part) {
    return state.images().stream()
        .filter(image -> image.name().hash().equals(hash) && mayRead(state, caller, image))
        .map(StoredImage::content)
        .flatMap(content ->
            part.equals(Paths.MANIFEST)
                ? Stream.of(content.manifest())
                : content.blobs().stream().filter(blob -> blob.digest().equals(part)))
        .findFirst();
  }

  /** Lets the node read the image, if it is a stored one, until no update or move pulls it. */
  public static void allowPullAhead(Draft draft, NodeId node, String name) {
    draft
        .state()
        .images()
        .get(name)
        .filter(image -> !mayRead(draft.state(), node, image))
        .ifPresent(image ->
            draft.put(
                image.withPullingAhead(
                    Stream.concat(image.pullingAhead().stream(), Stream.of(node))
                        .distinct()
                        .toList())));
  }

  private static boolean mayRead(ClusterState state, NodeId caller, StoredImage image) {
    String name = image.key();
    return state
        .nodes()
        .get(caller)
        .filter(node ->
            ImageCopies.mayHold(node)
                || image.pullingAhead().contains(caller)
                || state.tasksOn(caller).stream()
                    .anyMatch(task -> entitles(state, node, task, name)))
        .isPresent();
  }

  /** Whether the live task has the image, or an update to the image may replace it on its node. */
  private static boolean entitles(ClusterState state, Node node, Task task, String image) {
    if (task.state().isTerminal() || task.state().isBefore(TaskState.ASSIGNED)) {
      return false;
    }
    return state.templateOf(task).imageOrEmpty().equals(image)
        || task.serviceId()
            .flatMap(state.services()::get)
            .map(Service::spec)
            .filter(spec -> DesiredState.isWanted(task) && spec.imageOrEmpty().equals(image))
            .filter(spec -> ImageAdmission.meetsConstraints(node, spec))
            .isPresent();
  }
}

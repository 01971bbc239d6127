package dev.waggle.manager.core.reading.lists;

import dev.waggle.manager.core.deciders.image.ImageCopies;
import dev.waggle.manager.core.deciders.image.ImageUsers;
import dev.waggle.manager.core.state.ClusterState;
import dev.waggle.model.image.ImageSummary;
import dev.waggle.model.object.Node;
import dev.waggle.model.object.StoredImage;
import java.util.Comparator;
import java.util.List;
import java.util.Map;
import java.util.Set;

/** The stored images by repository, newest first within each. */
public final class ImageList {
  private ImageList() {}

  public static List<ImageSummary> of(ClusterState state) {
    Map<String, Set<String>> services = ImageUsers.services(state);
    Map<String, Set<String>> stacks = ImageUsers.stacks(state.stackRevisions().stream());
    return state.images().stream()
        .sorted(
            Comparator.comparing((StoredImage image) -> image.name().repository())
                .thenComparing(StoredImage::createdAt, Comparator.reverseOrder()))
        .map(
            image ->
                new ImageSummary(
                    image.key(),
                    image.content().size(),
                    image.content().platform(),
                    image.createdAt(),
                    ImageCopies.holders(state, image).stream()
                        .map(Node::displayName)
                        .sorted()
                        .toList(),
                    List.copyOf(services.getOrDefault(image.key(), Set.of())),
                    List.copyOf(stacks.getOrDefault(image.key(), Set.of()))))
        .toList();
  }
}

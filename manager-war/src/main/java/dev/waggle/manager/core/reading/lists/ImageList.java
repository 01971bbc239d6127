package dev.waggle.manager.core.reading.lists;

import dev.waggle.manager.core.deciders.image.ImageCopies;
import dev.waggle.manager.core.deciders.image.ImageUsers;
import dev.waggle.manager.core.state.ClusterState;
import dev.waggle.model.image.ImageSummary;
import dev.waggle.model.object.Node;
import dev.waggle.model.object.Service;
import dev.waggle.model.object.StoredImage;
import java.util.Comparator;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.function.Predicate;

/** The stored images by repository, newest first within each. */
public final class ImageList {
  private ImageList() {}

  /** What a key may see: its stack's images, without the names of their other users. */
  public static List<ImageSummary> ofStack(
      ClusterState state, String stack, Predicate<String> isOwn) {
    Predicate<String> isOfStack =
        name -> state.serviceNamed(name).flatMap(Service::stack).equals(Optional.of(stack));
    return of(state).stream()
        .filter(image -> isOwn.test(image.name()))
        .map(image ->
            new ImageSummary(
                image.name(),
                image.size(),
                image.platform(),
                image.createdAt(),
                image.copies(),
                image.services().stream().filter(isOfStack).toList(),
                image.stacks().stream().filter(stack::equals).toList()))
        .toList();
  }

  public static List<ImageSummary> of(ClusterState state) {
    Map<String, Set<String>> services = ImageUsers.services(state);
    Map<String, Set<String>> stacks = ImageUsers.stacks(state.stackRevisions().stream());
    return state.images().stream()
        .sorted(
            Comparator.comparing((StoredImage image) -> image.name().repository())
                .thenComparing(StoredImage::createdAt, Comparator.reverseOrder()))
        .map(image ->
            new ImageSummary(
                image.key(),
                image.content().size(),
                image.content().platform(),
                image.createdAt(),
                ImageCopies.holders(state, image).stream().map(Node::displayName).sorted().toList(),
                List.copyOf(services.getOrDefault(image.key(), Set.of())),
                List.copyOf(stacks.getOrDefault(image.key(), Set.of()))))
        .toList();
  }
}

package dev.waggle.manager.core.commands.stackkey;

import dev.waggle.manager.core.deciders.stack.Stack;
import dev.waggle.manager.core.state.ClusterState;
import dev.waggle.model.image.StoredImageName;
import dev.waggle.model.spec.service.ServiceSpec;
import dev.waggle.model.validation.ImageReference;
import java.util.Optional;

/** The images that a stack's key may name without showing that it could pull them itself. */
public final class OwnImages {
  private OwnImages() {}

  /**
   * Whether the stack or a revision has the image or its registry's repository, or a key sent it.
   */
  public static boolean has(ClusterState state, String stack, String image) {
    Optional<String> repository =
        ImageReference.repository(image)
            .filter(name -> !StoredImageName.isReserved(image) && !isOfOthers(state, stack, name));
    return StoredImageName.parse(image)
            .filter(name -> name.repository().startsWith(StoredImageName.namespace(stack)))
            .isPresent()
        || Ownership.specsEver(new Stack(state, stack))
            .map(ServiceSpec::imageOrEmpty)
            .anyMatch(own ->
                own.equals(image)
                    || (repository.isPresent()
                        && repository.equals(ImageReference.repository(own))));
  }

  /** Stacks may share a repository, and differ in their tags. */
  private static boolean isOfOthers(ClusterState state, String stack, String repository) {
    return state.services().stream()
        .filter(service -> !service.isOneOff() && !service.stack().equals(Optional.of(stack)))
        .flatMap(service -> ImageReference.repository(service.spec().imageOrEmpty()).stream())
        .anyMatch(repository::equals);
  }
}

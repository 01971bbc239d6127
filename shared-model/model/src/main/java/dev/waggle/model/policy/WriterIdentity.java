package dev.waggle.model.policy;

import dev.waggle.model.image.StoredImageName;
import dev.waggle.model.spec.container.ContainerSpec;
import dev.waggle.model.spec.service.TaskSpec;
import dev.waggle.model.stack.StackName;
import dev.waggle.model.validation.ImageReference;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.stream.Stream;

/**
 * Tells whether two writers of the same data are <em>duplicates</em>: one service in two stacks,
 * under two names, or in two swarms. A duplicate would be a second server on the same files.
 * Services of one Compose file are never duplicates, which only the caller can know. Messages say
 * "twin".
 *
 * @param stack empty text outside a stack
 * @param service without the stack's prefix
 * @param image empty text if it is unknown
 * @param command after the variables, which may be all that tells a worker from its server
 * @param target where the data is mounted
 */
public record WriterIdentity(
    String stack, String service, String image, List<String> command, String target) {
  /** A one-off run counts as the service from which it was derived. */
  public static WriterIdentity of(
      String name, Map<String, String> serviceLabels, TaskSpec task, LocalData data) {
    ContainerSpec container = task.containerOrEmpty();
    String stack =
        serviceLabels.getOrDefault(
            Labels.STACK, container.labels().orElse(Map.of()).getOrDefault(Labels.STACK, ""));
    return new WriterIdentity(
        stack,
        StackName.shortName(stack, serviceLabels.getOrDefault(OneOff.SERVICE, name)),
        container.imageOrEmpty(),
        Stream.of(container.env(), container.command(), container.args())
            .flatMap(words -> words.orElse(List.of()).stream())
            .toList(),
        data.target());
  }

  /**
   * Under two names, duplicates run the same program. Under one name, which may be as common as
   * {@code app}, only two registry images that are mounted differently count as two services.
   */
  public boolean isDuplicateOf(WriterIdentity other) {
    return service.equals(other.service)
        ? stack.equals(other.stack)
            || target.equals(other.target)
            || isEitherBuilt(other)
            || hasImageOf(other)
        : command.equals(other.command) && hasImageOf(other);
  }

  /**
   * Whether the other may be this service under its former name, given that one of them is left
   * over from an earlier file. A built image is named after its service, so it proves nothing.
   */
  public boolean mayBeRenamed(WriterIdentity other) {
    return !stack.isEmpty()
        && stack.equals(other.stack)
        && target.equals(other.target)
        && isEitherBuilt(other);
  }

  /** Whether both run versions of one repository, or the same build under any name. */
  public boolean hasImageOf(WriterIdentity other) {
    Optional<String> repository = repository(image);
    Optional<String> build = StoredImageName.parse(image).map(StoredImageName::hash);
    return image.equals(other.image)
        || (repository.isPresent() && repository.equals(repository(other.image)))
        || (build.isPresent()
            && build.equals(StoredImageName.parse(other.image).map(StoredImageName::hash)));
  }

  private static Optional<String> repository(String image) {
    return StoredImageName.parse(image)
        .map(name -> StoredImageName.PREFIX + name.builtAs())
        .or(() -> ImageReference.repository(image));
  }

  private boolean isEitherBuilt(WriterIdentity other) {
    return StoredImageName.isReserved(image) || StoredImageName.isReserved(other.image);
  }
}

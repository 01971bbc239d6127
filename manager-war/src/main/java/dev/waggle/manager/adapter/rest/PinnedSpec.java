package dev.waggle.manager.adapter.rest;

import dev.waggle.model.image.StoredImageName;
import dev.waggle.model.spec.container.ContainerSpec;
import dev.waggle.model.spec.service.ServiceSpec;
import dev.waggle.model.spec.service.TaskSpec;
import dev.waggle.model.validation.SpecValidator;
import java.util.List;
import java.util.Optional;
import java.util.function.Function;
import org.jspecify.annotations.Nullable;

/**
 * A spec whose image has its digest, so that all nodes run the same one. Below API 1.30 the server
 * looks the digest up; from 1.30 on, the client does.
 *
 * @param warnings for the client; null for none, as in Docker's answers
 */
public record PinnedSpec(ServiceSpec spec, @Nullable List<String> warnings) {
  static final String BY_CLIENT_SINCE = "1.30";

  private static final String UNPINNED =
      """
      image %1$s could not be accessed on a registry to record
      its digest. Each node will access %1$s independently,
      possibly leading to different nodes running different
      versions of the image.
      """;

  /**
   * @param stored the service's current image; "" for a new service. It is kept if the client sent
   *     it unchanged or the registry is unreachable, so that no task is replaced
   * @param digests looks up {@code name:tag}; not called for an invalid or pinned spec
   */
  static PinnedSpec of(
      ServiceSpec original, String stored, Function<String, Optional<String>> digests) {
    TaskSpec task = original.taskTemplateOrEmpty();
    String image = task.containerSpec().map(ContainerSpec::imageOrEmpty).orElse("");
    if (image.equals(stored)
        || image.contains("@")
        || image.startsWith("sha256:")
        || StoredImageName.isReserved(image)
        || SpecValidator.service(original).isPresent()) {
      return new PinnedSpec(original, null);
    }
    String tagged = image.lastIndexOf(':') > image.lastIndexOf('/') ? image : image + ":latest";
    Optional<String> pinned =
        digests
            .apply(tagged)
            .map(digest -> tagged + "@" + digest)
            .or(() -> Optional.of(stored).filter(it -> it.startsWith(tagged + "@")));
    if (pinned.isEmpty()) {
      return new PinnedSpec(original, List.of(UNPINNED.formatted(image)));
    }
    TaskSpec changed =
        task.withContainerSpec(task.containerSpec().map(container -> container.withImage(pinned)));
    return new PinnedSpec(original.withTaskTemplate(Optional.of(changed)), null);
  }
}

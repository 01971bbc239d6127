package dev.waggle.compose.convert;

import dev.waggle.model.image.StoredImageName;
import dev.waggle.model.spec.service.ServiceSpec;
import dev.waggle.model.validation.ImageReference;
import java.util.HashMap;
import java.util.Locale;
import java.util.Map;
import java.util.Optional;
import java.util.function.Predicate;
import java.util.stream.Stream;

/**
 * Says where the services with a {@code build} key get their images. Services are named as in the
 * swarm.
 *
 * @param toBuild on a client: whether it will build a service that has an {@code image}, too
 * @param built the stored images that the client has built
 * @param running the stored images that services keep if the client built nothing
 */
public record BuiltImages(
    Optional<Predicate<String>> toBuild,
    Optional<Map<String, String>> built,
    Map<String, String> running) {
  public static BuiltImages onClient(Predicate<String> toBuild) {
    return new BuiltImages(Optional.of(toBuild), Optional.empty(), Map.of());
  }

  public static BuiltImages onManager(
      Optional<Map<String, String>> built, Map<String, String> running) {
    return new BuiltImages(Optional.empty(), built, running);
  }

  /** Returns the stored images of these services. */
  public static Map<String, String> runningIn(Stream<ServiceSpec> services) {
    Map<String, String> images = new HashMap<>();
    services.forEach(
        spec ->
            images.put(
                spec.nameOrEmpty(), spec.taskTemplateOrEmpty().containerOrEmpty().imageOrEmpty()));
    images.values().removeIf(image -> !StoredImageName.isReserved(image));
    return images;
  }

  boolean isKept() {
    return toBuild.isEmpty() && built.isEmpty();
  }

  /** Returns the service's stored image. Before its build, the name has no hash. */
  Optional<String> of(String service, boolean hasImage) {
    if (toBuild.isPresent()) {
      return Optional.of(StoredImageName.PREFIX + repository(service) + ":unbuilt")
          .filter(any -> !hasImage || toBuild.get().test(service));
    }
    Optional<String> current = Optional.ofNullable(running.get(service));
    // A shared build is named after its first service. Another name must not restart the others.
    return Optional.ofNullable(built.orElse(running).get(service))
        .map(
            image ->
                current
                    .filter(old -> ImageReference.tag(old).equals(ImageReference.tag(image)))
                    .orElse(image));
  }

  /** A repository's name allows fewer characters than a service's. */
  public static String repository(String service) {
    return service.toLowerCase(Locale.ROOT).replaceAll("[._-]{2,}", "_");
  }
}

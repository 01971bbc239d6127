package dev.waggle.compose.convert;

import dev.waggle.model.image.StoredImageName;
import dev.waggle.model.spec.service.ServiceSpec;
import dev.waggle.model.validation.ImageReference;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Optional;
import java.util.function.Predicate;

/**
 * Says where the services with a {@code build} key get their images. Services are named as in the
 * swarm.
 *
 * @param toBuild on a client: whether it will build a service that has an {@code image}, too
 * @param built the stored images that the client has built
 * @param running the deployed services. They keep their stored images if the client built nothing
 */
public record BuiltImages(
    Optional<Predicate<String>> toBuild,
    Optional<Map<String, String>> built,
    List<ServiceSpec> running) {
  public static BuiltImages onClient(Predicate<String> toBuild) {
    return new BuiltImages(Optional.of(toBuild), Optional.empty(), List.of());
  }

  public static BuiltImages onManager(
      Optional<Map<String, String>> built, List<ServiceSpec> running) {
    return new BuiltImages(Optional.empty(), built, running);
  }

  public static Optional<String> storedImage(ServiceSpec spec) {
    return Optional.of(spec.imageOrEmpty()).filter(StoredImageName::isReserved);
  }

  Optional<ServiceSpec> deployed(String service) {
    return running.stream().filter(spec -> spec.nameOrEmpty().equals(service)).findFirst();
  }

  boolean isKept() {
    return toBuild.isEmpty() && built.isEmpty();
  }

  /** Returns the service's stored image. Before its build, the hash is all zeros. */
  Optional<String> of(String service, boolean hasImage) {
    if (toBuild.isPresent()) {
      return !hasImage || toBuild.get().test(service)
          ? Optional.of(StoredImageName.PREFIX + repository(service) + ":" + "0".repeat(32))
          : Optional.empty();
    }
    Optional<String> current = deployed(service).flatMap(BuiltImages::storedImage);
    if (isKept()) {
      return current;
    }
    // A shared build is named after its first service. Another name must not restart the others.
    return built
        .map(all -> all.get(service))
        .map(image ->
            current
                .filter(old -> ImageReference.tag(old).equals(ImageReference.tag(image)))
                .orElse(image));
  }

  /** A repository's name allows fewer characters than a service's. */
  public static String repository(String service) {
    return service.toLowerCase(Locale.ROOT).replaceAll("[._-]{2,}", "_");
  }
}

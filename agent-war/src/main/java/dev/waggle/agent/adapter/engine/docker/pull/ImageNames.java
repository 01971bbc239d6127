package dev.waggle.agent.adapter.engine.docker.pull;

import com.fasterxml.jackson.databind.JsonNode;
import dev.waggle.agent.core.image.ImageRelay;
import dev.waggle.model.image.StoredImageName;
import dev.waggle.model.validation.ImageReference;
import java.util.List;
import java.util.Optional;
import java.util.stream.Stream;

/** Reads the names of an image from the engine's description of it. */
public final class ImageNames {
  private ImageNames() {}

  /** Tags first, then digests. */
  public static List<String> all(JsonNode image) {
    return Stream.concat(texts(image, "RepoTags"), texts(image, "RepoDigests")).distinct().toList();
  }

  /** The digests in the repository of {@code name}. */
  public static List<String> digests(JsonNode image, String name) {
    Optional<String> repository = ImageReference.repository(name);
    return texts(image, "RepoDigests")
        .filter(digest -> ImageReference.repository(digest).equals(repository))
        .toList();
  }

  /** Whether only Waggle gives such a name, for a stored image. */
  public static boolean isStored(String name) {
    return StoredImageName.isReserved(name) || ImageRelay.isRelayed(name);
  }

  private static Stream<String> texts(JsonNode image, String field) {
    return image.path(field).valueStream().map(JsonNode::asText);
  }
}

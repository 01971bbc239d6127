package dev.waggle.model.image;

import dev.waggle.model.meta.Copies;
import java.util.List;
import java.util.Optional;

/**
 * What a client must know to build an image and upload it to one manager.
 *
 * @param platform that manager's, such as {@code linux/amd64}
 * @param stack the stack of the caller's key. Such a caller cannot use the manager's engine
 * @param layers the digests of the layers that an upload may leave out, if they were asked for
 */
public record UploadTerms(String platform, Optional<String> stack, List<String> layers) {
  public UploadTerms {
    layers = Copies.of(layers);
  }
}

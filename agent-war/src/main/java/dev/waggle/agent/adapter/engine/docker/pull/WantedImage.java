package dev.waggle.agent.adapter.engine.docker.pull;

import dev.waggle.model.api.RegistryAuth;
import dev.waggle.model.image.StoredImageName;
import java.lang.System.Logger;
import java.lang.System.Logger.Level;
import java.util.Base64;
import java.util.Optional;

/**
 * An image and the credentials to pull it with.
 *
 * @param name with a tag or a digest: else the engine would pull all tags
 * @param credentials as the client sent them
 */
public record WantedImage(String name, Optional<String> credentials) {
  private static final Logger LOG = System.getLogger(WantedImage.class.getName());

  /** Returns the credentials as padded URL-safe Base64, the only form that all engines read. */
  Optional<String> header() {
    try {
      return credentials
          .filter(sent -> !sent.isBlank())
          .map(RegistryAuth::decode)
          .map(Base64.getUrlEncoder()::encodeToString);
    } catch (IllegalArgumentException _) {
      LOG.log(Level.WARNING, "the credentials for {0} are not Base64: pulling without them", name);
      return Optional.empty();
    }
  }

  /** Where the image comes from, for messages. */
  String source() {
    return StoredImageName.isReserved(name) ? "the manager" : "the registry";
  }

  /** Omits the credentials. */
  @Override
  public String toString() {
    return name;
  }
}

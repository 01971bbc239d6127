package dev.waggle.manager.core.membership.cluster;

import dev.waggle.model.api.RegistryError;
import dev.waggle.model.spec.Platform;
import java.util.List;
import java.util.Map;
import java.util.Optional;

/** Queries the host and its container engine. Calls may take seconds. */
public interface HostEngine {
  /** Returns the engine's {@code /info}, or basic host data if the engine does not answer. */
  Map<String, Object> info();

  /** The engine's own {@code /version}; empty where no engine answers. */
  Optional<Map<String, Object>> version();

  /**
   * Looks up an image in its registry through the engine.
   *
   * @param image a well-formed reference
   * @param registryAuth credentials as clients send them
   */
  Answer manifest(String image, Optional<String> registryAuth);

  /** Tries the logins as a node's pull does: the next after a refusal, and at last none. */
  default Answer lookUp(String image, List<String> logins) {
    Optional<Answer> refusal = Optional.empty();
    for (String login : logins) {
      Answer answer = manifest(image, Optional.of(login));
      if (!(answer instanceof Failed failed && failed.error() == RegistryError.DENIED)) {
        return answer;
      }
      refusal = Optional.of(refusal.orElse(answer));
    }
    Answer anonymous = manifest(image, Optional.empty());
    return anonymous instanceof Manifest ? anonymous : refusal.orElse(anonymous);
  }

  SecretDrivers secretDrivers();

  /** Returns false on the process runtime, which has no engine and no images. */
  boolean isConfigured();

  /** The result of a lookup. */
  sealed interface Answer {
    default Optional<Manifest> found() {
      return this instanceof Manifest manifest ? Optional.of(manifest) : Optional.empty();
    }
  }

  /**
   * @param reason the words of the registry or the engine, safe to print
   */
  record Failed(RegistryError error, String reason) implements Answer {
    public static Failed unavailable(String reason) {
      return new Failed(RegistryError.UNAVAILABLE, reason);
    }
  }

  /**
   * @param digest such as {@code sha256:…}
   * @param platforms as the docker command puts them into a placement
   */
  record Manifest(String digest, List<Platform> platforms) implements Answer {}
}

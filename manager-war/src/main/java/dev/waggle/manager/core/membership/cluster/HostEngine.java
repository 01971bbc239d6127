package dev.waggle.manager.core.membership.cluster;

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
   * Looks up an image in its registry through the engine; empty if either fails or refuses.
   *
   * @param image a well-formed reference
   * @param registryAuth credentials as clients send them
   */
  Optional<Manifest> manifest(String image, Optional<String> registryAuth);

  SecretDrivers secretDrivers();

  /** Returns false on the process runtime, which has no engine and no images. */
  boolean isConfigured();

  /**
   * @param digest such as {@code sha256:…}
   * @param platforms as the docker command puts them into a placement
   */
  record Manifest(String digest, List<Platform> platforms) {}
}

package dev.waggle.manager.core.membership.cluster;

import dev.waggle.model.spec.Platform;
import java.util.List;
import java.util.Map;
import java.util.Optional;

/** Port: what the host and its container engine say of themselves. Calls may take seconds. */
public interface HostEngine {
  /** The engine's own {@code /info}, or what the host tells where no engine answers. */
  Map<String, Object> info();

  /** The engine's own {@code /version}; empty where no engine answers. */
  Optional<Map<String, Object>> version();

  /**
   * What the image's registry tells the engine; empty if one of them does not answer or refuses.
   *
   * @param image a well-formed reference
   * @param registryAuth credentials as clients send them
   */
  Optional<Manifest> manifest(String image, Optional<String> registryAuth);

  SecretDrivers secretDrivers();

  /** False where tasks are processes, and images mean nothing. */
  boolean isConfigured();

  /**
   * @param digest such as {@code sha256:…}
   * @param platforms as the docker command puts them into a placement
   */
  record Manifest(String digest, List<Platform> platforms) {}
}

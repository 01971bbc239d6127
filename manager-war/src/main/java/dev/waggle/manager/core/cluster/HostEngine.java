package dev.waggle.manager.core.cluster;

import java.util.Map;
import java.util.Optional;

/** Port: what the host and its container engine say of themselves. Calls may take seconds. */
public interface HostEngine {
  /** The engine's own {@code /info}, or what the host tells where no engine answers. */
  Map<String, Object> info();

  /** The engine's own {@code /version}; empty where no engine answers. */
  Optional<Map<String, Object>> version();

  /**
   * What the image's registry tells the engine, such as {@code sha256:…}; empty if one of them does
   * not answer or refuses.
   *
   * @param image a well-formed reference
   * @param registryAuth credentials as clients send them
   */
  Optional<String> digest(String image, Optional<String> registryAuth);
}

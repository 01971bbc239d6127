package dev.waggle.cli.command;

import dev.waggle.json.EngineJson;
import dev.waggle.model.meta.Release;
import java.time.Duration;
import java.util.List;
import java.util.Optional;

/** The answer to {@code GET /version}. */
record ServerVersion(Platform platform, List<Component> components) {
  private static final String WAGGLE = "Waggle";

  record Platform(String name) {}

  record Component(String name, String version) {}

  /** Empty after any failure. */
  static Optional<ServerVersion> of(Connection server, Duration limit) {
    return server
        .tryGet("/version", limit)
        .map(json -> EngineJson.api().fromJson(json, ServerVersion.class));
  }

  boolean isWaggle() {
    return platform.name().equals(WAGGLE);
  }

  boolean isTooOld() {
    return isWaggle()
        && components.stream()
            .filter(component -> component.name().equals(WAGGLE))
            .flatMap(component -> Release.parse(component.version()).stream())
            .allMatch(release -> release.isBefore(Release.OLDEST_PEER));
  }
}

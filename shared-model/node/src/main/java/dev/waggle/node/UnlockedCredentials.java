package dev.waggle.node;

import static java.nio.charset.StandardCharsets.UTF_8;

import dev.waggle.json.EngineJson;
import dev.waggle.protocol.NodeCredentials;
import java.io.IOException;
import java.nio.file.Path;
import java.util.Objects;
import java.util.Optional;

/**
 * The credentials of a manager with autolock, whose key is not on disk in plain text. The manager
 * WAR passes them to the agent WAR in memory, through {@link Hosting#handover}. Thread-safe.
 */
public final class UnlockedCredentials {
  private static final String PREFIX = "dev.waggle.unlocked:";

  private final Path data;

  /**
   * @param data the node's data directory; symlinks are resolved
   */
  public UnlockedCredentials(Path data) {
    this.data = data;
  }

  /** Stores the credentials, or clears them if empty. */
  public void set(Optional<NodeCredentials> credentials) {
    credentials.ifPresentOrElse(
        value -> Hosting.handover().setProperty(name(), EngineJson.log().toJson(value)),
        () -> Hosting.handover().remove(name()));
  }

  Optional<NodeCredentials> get() {
    return Optional.ofNullable(Hosting.handover().getProperty(name()))
        .map(json -> EngineJson.log().fromJson(json.getBytes(UTF_8), NodeCredentials.class));
  }

  /** A value that changes with the credentials. */
  int stamp() {
    return Objects.hashCode(Hosting.handover().getProperty(name()));
  }

  private String name() {
    try {
      return PREFIX + data.toRealPath();
    } catch (IOException _) {
      return PREFIX + data;
    }
  }
}

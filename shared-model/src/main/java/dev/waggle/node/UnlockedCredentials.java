package dev.waggle.node;

import static java.nio.charset.StandardCharsets.UTF_8;

import dev.waggle.dispatch.NodeCredentials;
import dev.waggle.json.EngineJson;
import java.io.IOException;
import java.nio.file.Path;
import java.util.Objects;
import java.util.Optional;

/**
 * The credentials of a manager with autolock, whose key no file shows. The manager's application
 * hands them to the agent's in memory. They meet in {@link Hosting#handover}. Thread-safe.
 */
public final class UnlockedCredentials {
  private static final String PREFIX = "dev.waggle.unlocked:";

  private final Path data;

  /**
   * @param data the node's data directory, by any of its names
   */
  public UnlockedCredentials(Path data) {
    this.data = data;
  }

  /** Holds these from now on; empty forgets what was held. */
  public void set(Optional<NodeCredentials> credentials) {
    credentials.ifPresentOrElse(
        held -> Hosting.handover().setProperty(name(), EngineJson.log().toJson(held)),
        () -> Hosting.handover().remove(name()));
  }

  Optional<NodeCredentials> get() {
    return Optional.ofNullable(Hosting.handover().getProperty(name()))
        .map(json -> EngineJson.log().fromJson(json.getBytes(UTF_8), NodeCredentials.class));
  }

  /** Changes with what is held. */
  int stamp() {
    return Objects.hashCode(Hosting.handover().getProperty(name()));
  }

  private String name() {
    try {
      return PREFIX + data.toRealPath();
    } catch (IOException notThere) {
      return PREFIX + data;
    }
  }
}

package dev.waggle.cli;

import dev.waggle.json.MalformedJsonException;
import java.io.IOException;
import java.nio.file.Path;
import java.time.Duration;
import java.util.Optional;

/** The Docker Engine of this machine, as far as starting a node needs it. */
final class LocalEngine {
  private static final Duration LIMIT = Duration.ofSeconds(10);

  private final DockerClient engine;

  LocalEngine(Path socket) {
    this.engine = new DockerClient(socket, LIMIT);
  }

  /** What is there to run tasks on. */
  record Capacity(long ncpu, long memTotal) {}

  boolean answers() {
    return engine.answersPing();
  }

  /** Empty if no engine answers. */
  Optional<Capacity> capacity() {
    try {
      return Optional.of(engine.get("/info", Capacity.class));
    } catch (IOException | MalformedJsonException e) {
      return Optional.empty();
    }
  }
}

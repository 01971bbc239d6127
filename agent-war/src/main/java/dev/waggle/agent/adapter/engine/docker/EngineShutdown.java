package dev.waggle.agent.adapter.engine.docker;

import com.fasterxml.jackson.databind.JsonNode;
import com.github.dockerjava.transport.DockerHttpClient;
import dev.waggle.agent.adapter.engine.docker.api.EngineAnswers;
import dev.waggle.agent.adapter.engine.docker.api.EngineClients;
import dev.waggle.agent.adapter.engine.docker.api.EngineQueries;
import dev.waggle.node.FileStamp;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.file.Path;
import java.time.Duration;
import java.time.Instant;
import java.util.Comparator;
import java.util.Optional;
import java.util.Set;
import java.util.stream.Stream;

/**
 * Tells whether a container was stopped by its engine's shutdown. The engine keeps no record of
 * that, and the node may have been down, too. So the evidence is that the container exited before
 * the running engine started.
 */
final class EngineShutdown {
  /** The exit code that the engine records if it has not seen the exit. */
  private static final int UNKNOWN = 255;

  /** The exit codes that a shutdown can cause: unknown, clean, SIGKILL and SIGTERM. */
  private static final Set<Integer> EXIT_CODES = Set.of(UNKNOWN, 0, 137, 143);

  private final EngineClients clients;
  private final Duration timeout;

  EngineShutdown(EngineClients clients, Duration timeout) {
    this.clients = clients;
    this.timeout = timeout;
  }

  /**
   * Throws a temporary failure while the engine shuts down, or waits if systemd holds its socket.
   *
   * @param container the inspect response of an exited container
   */
  boolean causedExit(JsonNode container) {
    int exitCode = container.at("/State/ExitCode").asInt();
    // After a power cut FinishedAt may be later than the new engine's start, so use StartedAt.
    Optional<Instant> lastAliveAt =
        ContainerStates.time(
            container.at(exitCode == UNKNOWN ? "/State/StartedAt" : "/State/FinishedAt"));
    if (lastAliveAt.isEmpty() || !EXIT_CODES.contains(exitCode)) {
      return false;
    }
    // Use a new connection, because an engine that shuts down still answers on old ones.
    try (DockerHttpClient newConnection = clients.connection(Optional.of(timeout))) {
      EngineQueries queries = new EngineQueries(newConnection);
      return startOfEngine(queries).filter(lastAliveAt.get()::isBefore).isPresent()
          && !queries.info().path("LiveRestoreEnabled").asBoolean();
    } catch (IOException e) {
      throw EngineAnswers.failure("", new UncheckedIOException(e));
    }
  }

  /**
   * Estimates the engine's start time. Each start recreates the default bridge, if any, and the
   * socket, unless systemd holds it. A future time is ignored: the clock was set back since.
   */
  private Optional<Instant> startOfEngine(EngineQueries queries) {
    Optional<Instant> bridge =
        queries.network("bridge").flatMap(json -> ContainerStates.time(json.path("Created")));
    return Stream.concat(bridge.stream(), socketTime().stream())
        .filter(Instant.now()::isAfter)
        .max(Comparator.naturalOrder());
  }

  private Optional<Instant> socketTime() {
    return "unix".equals(clients.address().getScheme())
        ? FileStamp.modified(Path.of(clients.address().getPath()))
        : Optional.empty();
  }
}

package dev.waggle.agent.adapter.engine.docker;

import com.fasterxml.jackson.databind.JsonNode;
import dev.waggle.agent.adapter.engine.TaskOutput;
import dev.waggle.agent.adapter.engine.docker.api.EngineQueries;
import dev.waggle.agent.core.task.ContainerView.Phase;
import dev.waggle.protocol.logs.LogSelection;
import java.io.IOException;
import java.net.URI;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.ConcurrentHashMap;

/**
 * Opens the logs of containers. A started container is inspected for its first reader only, so that
 * many clients leave the engine time for its tasks. Shared between threads.
 */
final class ContainerOutputs {
  private static final int MAX_CACHED = 4_000;

  private final EngineQueries queries;
  private final URI engine;

  /** Whether a started container has a terminal, by its id. */
  private final Map<String, Boolean> terminals = new ConcurrentHashMap<>();

  ContainerOutputs(EngineQueries queries, URI engine) {
    this.queries = queries;
    this.engine = engine;
  }

  Optional<TaskOutput> open(String container, LogSelection selection) throws IOException {
    Boolean terminal = terminals.get(container);
    if (terminal == null) {
      Optional<JsonNode> inspection = queries.container(container);
      if (inspection.isEmpty()) {
        return Optional.of(TaskOutput.none());
      }
      if (ContainerStates.view(inspection.get()).phase() == Phase.CREATED) {
        return Optional.empty();
      }
      if (terminals.size() >= MAX_CACHED) {
        terminals.clear();
      }
      terminal = inspection.get().path("Config").path("Tty").asBoolean();
      terminals.put(container, terminal);
    }
    return Optional.of(ContainerOutput.open(engine, container, terminal, selection));
  }
}

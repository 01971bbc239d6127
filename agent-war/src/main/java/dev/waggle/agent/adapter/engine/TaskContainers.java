package dev.waggle.agent.adapter.engine;

import dev.waggle.protocol.exec.ExecFrame;
import java.io.IOException;
import java.nio.channels.SocketChannel;
import java.util.Optional;

/**
 * Access to task containers for callers that speak raw HTTP to the engine. Calls block, and queries
 * throw {@link EngineFailure}. Thread-safe.
 */
public interface TaskContainers {
  /** The id of the task's container; empty if it has none. */
  Optional<String> containerOf(TaskRef task);

  /** The id of the container that an exec was made in; empty if there is no such exec. */
  Optional<String> containerOfExec(String exec);

  /** Returns the engine's API versions. Not cached, so it also proves that the engine responds. */
  ExecFrame.Ready apiVersions();

  /** A new, blocking connection to the engine. */
  SocketChannel connect() throws IOException;
}

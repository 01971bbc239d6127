package dev.waggle.agent.adapter.engine;

import dev.waggle.protocol.exec.ExecFrame;
import java.io.IOException;
import java.nio.channels.SocketChannel;
import java.util.Optional;

/**
 * The containers of tasks, for who speaks to the engine without a library. Calls block; questions
 * throw {@link EngineFailure}. Shared between threads.
 */
public interface TaskContainers {
  /** The id of the task's container; empty if it has none. */
  Optional<String> containerOf(TaskRef task);

  /** The id of the container that an exec was made in; empty if there is no such exec. */
  Optional<String> containerOfExec(String exec);

  /** What the engine speaks. Asked anew each time, so that it shows that the engine answers. */
  ExecFrame.Ready apiVersions();

  /** A new, blocking connection to the engine. */
  SocketChannel connect() throws IOException;
}

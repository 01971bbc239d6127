package dev.waggle.manager.core.agents.logs;

import dev.waggle.manager.core.state.ClusterState;

/** A response that is made of the nodes' logs. Confined to one thread. */
public interface LogStream {
  /**
   * Writes as much as possible. Call it when data arrives, when the output has room again, and
   * several times a second.
   *
   * @param millis the time since the request began
   * @return whether the response is complete
   */
  boolean pump(ClusterState state, long millis);

  void close();
}

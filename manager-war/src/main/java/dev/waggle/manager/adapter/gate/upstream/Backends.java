package dev.waggle.manager.adapter.gate.upstream;

import dev.waggle.manager.adapter.gate.access.GateSecret;
import java.nio.file.Path;
import java.util.Optional;
import java.util.function.Supplier;

/**
 * The gate's backends: this node's server, the leader and the host's engine.
 *
 * @param swarm the id of this node's swarm; empty outside of one
 */
public record Backends(
    Supplier<Integer> serverPort,
    GateSecret secret,
    LeaderView leaders,
    LeaderChanges leaderChanges,
    Supplier<Optional<String>> swarm,
    Optional<Path> data,
    EngineAddress engine,
    EngineVersions engineVersions,
    Dialer dialer,
    ConnectionPool pool) {

  public Target.Server server() {
    return new Target.Server(serverPort.get());
  }

  /** Whether this node is a manager that forwards to another. */
  public boolean isFollower() {
    return leaders.isManager() && !leaders.thisNodeLeads();
  }
}

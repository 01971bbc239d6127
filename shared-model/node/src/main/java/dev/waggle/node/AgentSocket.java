package dev.waggle.node;

import dev.waggle.model.id.NetworkId;
import dev.waggle.protocol.network.Attach;
import java.nio.file.Path;
import java.util.List;
import java.util.Optional;

/**
 * The unix socket at which the gate (the node's API proxy) queries the local agent: one POST with
 * JSON per connection. Both ends always have the same version.
 */
public final class AgentSocket {
  /** Returns the node's network table. */
  public static final String TABLE = "/table";

  /** Returns the table with its networks only. */
  public static final String NETWORKS = "/networks";

  /**
   * Takes an {@link Attach}, and returns an {@link Attached} or an error for the client: 404 if the
   * node does not know the network.
   */
  public static final String ATTACH = "/attach";

  /** Returns when the containers that the engine has now can resolve the swarm's names. */
  public static final String NAMES = "/names";

  /**
   * Takes a {@link Starting}, and returns when that container can resolve names from its start on.
   */
  public static final String STARTING = "/starting";

  /** Ends a {@link Starting}, once the engine has answered the start request. */
  public static final String STARTED = "/started";

  /** Releases an {@link Attached} reservation, once the engine has answered the client. */
  public static final String DONE = "/done";

  /** Takes a {@link Provide}. The answer is 404 if the node does not know the network. */
  public static final String PROVIDE = "/provide";

  /** Returns the agent's {@link Condition}. */
  public static final String CONDITION = "/condition";

  private AgentSocket() {}

  /**
   * The agent's status.
   *
   * @param notReady why the agent cannot run tasks; empty if it can
   * @param member whether the node is in a swarm
   * @param session whether the agent has a session with the leader
   * @param tasks the number of its tasks
   * @param troubles problems of its networks, such as an unreachable machine
   * @param leftovers a warning if the rules of an earlier node still serve ports on this host
   */
  public record Condition(
      Optional<String> notReady,
      boolean member,
      boolean session,
      int tasks,
      List<String> troubles,
      Optional<String> leftovers) {
    /** The status of an agent that is not available. */
    public static Condition down(String why) {
      return new Condition(Optional.of(why), false, false, 0, List.of(), Optional.empty());
    }
  }

  /**
   * A standalone container that got its overlays after its creation, and so lacks their nameserver.
   *
   * @param pid of its present run; 0 if it is stopped
   */
  public record Starting(String container, long pid) {}

  /** Asks the agent to create an attachable local-driver network on the engine. */
  public record Provide(NetworkId network) {}

  /**
   * The permission to join a network. The node reserves the address until {@link #DONE}.
   *
   * @param ip empty if the engine is to choose
   */
  public record Attached(String ticket, Optional<String> ip) {}

  /**
   * @param data the node's data directory
   */
  public static Path in(Path data) {
    return data.resolve(AgentDirectory.NAME).resolve("sock");
  }
}

package dev.waggle.agent.core.network;

import dev.waggle.model.id.ClusterId;
import dev.waggle.model.id.NetworkId;
import dev.waggle.protocol.network.MemberRow;
import dev.waggle.protocol.network.NetworkMode;
import java.util.List;
import java.util.Map;
import java.util.Optional;

/**
 * Applies the {@link DesiredNetworks} to this host in local or mesh mode. Calls block and come from
 * one thread.
 */
public interface DataPlane {
  /** The reason given for a network that is not ready yet though nothing is wrong. */
  String IN_PROGRESS = "it is being set up on this node";

  /**
   * The result of applying a desired state.
   *
   * @param unready networks that no task can join now, each with the reason
   * @param troubles whatever else does not work, each with what to do about it
   * @param standalone the standalone containers on the desired networks
   * @param namesPending whether a resolver was busy and still has older names: apply the desired
   *     state again
   */
  record Result(
      Map<NetworkId, String> unready,
      List<String> troubles,
      List<MemberRow> standalone,
      boolean namesPending) {
    public static final Result NOTHING = new Result(Map.of(), List.of(), List.of());

    public Result {
      unready = Map.copyOf(unready);
      troubles = List.copyOf(troubles);
      standalone = List.copyOf(standalone);
    }

    public Result(
        Map<NetworkId, String> unready, List<String> troubles, List<MemberRow> standalone) {
      this(unready, troubles, standalone, false);
    }
  }

  NetworkMode mode();

  /** Describes what this host lacks for overlay networks, and the fix. Changes nothing. */
  Optional<String> missingSupport();

  /** This node's public key for encrypted networks, made if need be; empty if it has no tunnel. */
  Optional<String> tunnelKey();

  /**
   * Configures the host to match the desired state. One without networks removes everything created
   * for its swarm, and is cheap if there is nothing to remove.
   *
   * @param repair whether to verify and repair the host instead of trusting earlier calls
   * @throws NetworkFailure if the desired state is not in effect; the caller retries soon
   */
  Result apply(DesiredNetworks desired, boolean repair);

  /**
   * Sets the listener that is called, on any thread, when the desired state should be applied
   * again.
   */
  void watch(Runnable changed);

  /**
   * Reads the runtime's containers again, for the next {@link #apply}. May be called on any thread,
   * does not block, and runs {@code done} on any thread afterwards.
   */
  default void refresh(Runnable done) {
    done.run();
  }

  /**
   * Announces the start of a standalone container that lacks the swarm's nameserver. May be called
   * on any thread, and takes effect at the next {@link #apply}.
   *
   * @param pid the container's current pid; 0 if it is stopped
   */
  default void expectStart(String container, long pid) {}

  /**
   * Ends an {@link #expectStart}, once the start has returned and a refresh has run. Any thread.
   */
  default void onStarted(String container) {}

  /**
   * Returns a warning if rules of another swarm's earlier node still serve ports on this host.
   *
   * @param own this node's swarm, if it is in one
   */
  default Optional<String> leftovers(Optional<ClusterId> own) {
    return Optional.empty();
  }

  /** Releases the agent's resources. Whatever works without the agent stays in place. */
  void close();
}

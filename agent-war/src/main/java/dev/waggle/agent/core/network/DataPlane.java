package dev.waggle.agent.core.network;

import dev.waggle.model.id.ClusterId;
import dev.waggle.model.id.NetworkId;
import dev.waggle.protocol.network.MemberRow;
import dev.waggle.protocol.network.NetworkForm;
import java.util.List;
import java.util.Map;
import java.util.Optional;

/**
 * The port that applies the network table to this host, in local or mesh mode. Calls block and come
 * from one thread.
 */
public interface DataPlane {
  /** The reason of a network that is not ready yet though nothing is wrong. */
  String UNDER_WAY = "it is being set up on this node";

  /**
   * What came of a site.
   *
   * @param unready networks that no task can join now, each with the reason
   * @param troubles whatever else does not work, each with what to do about it
   * @param guests containers on its networks that are no tasks
   * @param owesNames whether a resolver was busy and still has older names: apply the site again
   */
  record Result(
      Map<NetworkId, String> unready,
      List<String> troubles,
      List<MemberRow> guests,
      boolean owesNames) {
    public static final Result NOTHING = new Result(Map.of(), List.of(), List.of());

    public Result {
      unready = Map.copyOf(unready);
      troubles = List.copyOf(troubles);
      guests = List.copyOf(guests);
    }

    public Result(Map<NetworkId, String> unready, List<String> troubles, List<MemberRow> guests) {
      this(unready, troubles, guests, false);
    }
  }

  NetworkForm form();

  /**
   * What this host lacks to carry any network, and what to type; empty if nothing. Changes nothing.
   */
  Optional<String> lack();

  /** This node's public key for encrypted networks, made if need be; empty if it has no tunnel. */
  Optional<String> tunnelKey();

  /**
   * Makes the host what the site says. A site without networks takes away all that was made for its
   * swarm, and costs next to nothing where nothing was.
   *
   * @param repair whether to check the host and mend it; else what was done before is taken to be
   *     there
   * @throws NetworkFailure if the site is not in effect; it is applied again soon
   */
  Result apply(Site site, boolean repair);

  /** Tells, on any thread, that it is time to apply the site again. */
  void watch(Runnable changed);

  /**
   * Reads the runtime's containers again, for the next {@link #apply}. May be called on any thread,
   * does not block, and tells on any thread when that is over.
   */
  default void refresh(Runnable done) {
    done.run();
  }

  /**
   * A standalone container that lacks the swarm's nameserver is about to start. May be called on
   * any thread, and counts from the next {@link #apply} on.
   *
   * @param pid of its present run; 0 if it is stopped
   */
  default void expect(String container, long pid) {}

  /** The engine has answered the request to start it, and has been read since. On any thread. */
  default void started(String container) {}

  /**
   * What an earlier node of another swarm still serves on this host, and what to do about it.
   *
   * @param own empty if this node is in none
   */
  default Optional<String> leftovers(Optional<ClusterId> own) {
    return Optional.empty();
  }

  /** The agent ends. What works without it stays. */
  void close();
}

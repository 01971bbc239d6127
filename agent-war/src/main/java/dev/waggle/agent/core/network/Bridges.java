package dev.waggle.agent.core.network;

import dev.waggle.dispatch.network.MemberRow;
import dev.waggle.model.id.NetworkId;
import java.util.List;
import java.util.Map;

/**
 * The runtime's side of overlay networks: for each one a bridge that tasks can join. It is named by
 * {@link Devices#bridge}, has the gateway's address, and leads out to the world unless the network
 * is internal. Calls block, come from one thread, may be repeated, and throw {@link NetworkFailure}
 * if the runtime does not answer.
 */
public interface Bridges {
  /**
   * Makes the bridges of the site's networks, and removes this swarm's other ones. One that is
   * still in use stays until a later call.
   *
   * @return the networks that could not be made, each with the reason
   */
  Map<NetworkId, String> keep(Site site);

  /** The running containers on the site's networks that are no tasks, as serving members. */
  List<MemberRow> guests(Site site);

  /** Checks the bridges and the running tasks against the site. Call it after {@link #keep}. */
  default Audit audit(Site site) {
    return Audit.CLEAN;
  }

  /** Whether the mesh must let tasks' packets through the host's firewall: an engine does that. */
  boolean needsFirewallRules();

  /**
   * Tells, on any thread and maybe too often, that a network or its containers have changed. A
   * watch that broke off begins again with the next {@link #keep}.
   */
  void watch(Runnable changed);

  /** Tells, on any thread, that the watch broke off: the runtime may be restarting. */
  default void whenWatchBreaks(Runnable broken) {}

  /** Ends the watch; the bridges stay. */
  void close();
}

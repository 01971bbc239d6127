package dev.waggle.agent.core.network;

import dev.waggle.model.id.NetworkId;
import dev.waggle.model.id.TaskId;
import dev.waggle.protocol.network.MemberRow;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;

/**
 * Creates a bridge for each overlay network in the container runtime. It is named by {@link
 * Devices#bridge}. In mesh mode it has no address: the mesh is its gateway. Calls block, come from
 * one thread, may be repeated, and throw {@link NetworkFailure} if the runtime does not answer.
 */
public interface Bridges {
  /**
   * The state of the bridges after {@link #reconcile}.
   *
   * @param unready the networks that could not be created, each with the reason
   * @param ids the runtime's own ids of this swarm's bridges; a recreated one has a new id
   * @param names the networks that have a bridge, by the runtime's own names
   * @param troubles what else is wrong, each with what to do about it
   */
  record Reconciled(
      Map<NetworkId, String> unready,
      Set<String> ids,
      Map<String, NetworkId> names,
      List<String> troubles) {
    public static final Reconciled NOTHING = of(Map.of());

    public Reconciled {
      unready = Map.copyOf(unready);
      ids = Set.copyOf(ids);
      names = Map.copyOf(names);
      troubles = List.copyOf(troubles);
    }

    /** For a runtime without ids and names of its own. */
    public static Reconciled of(Map<NetworkId, String> unready) {
      return new Reconciled(unready, Set.of(), Map.of(), List.of());
    }
  }

  /**
   * Makes the bridges of the desired networks, and removes this swarm's other ones. One that is
   * still in use stays until a later call.
   */
  Reconciled reconcile(DesiredNetworks desired);

  /** Runs calls of this interface that may share one list of networks and one of containers. */
  default void withCachedLists(Runnable calls) {
    calls.run();
  }

  /** Returns the running standalone containers on the desired networks, as serving members. */
  List<MemberRow> standaloneContainers(DesiredNetworks desired);

  /** Checks the running containers against the desired state. */
  default Audit audit(DesiredNetworks desired, Reconciled kept) {
    return Audit.CLEAN;
  }

  /** Returns the containers' DNS settings; empty if the runtime has no resolver of its own. */
  default Optional<DnsClients> dnsClients(Reconciled kept) {
    return Optional.empty();
  }

  /**
   * Overrides these names in the tasks' {@code /etc/hosts}, and removes all other overrides. May be
   * called on another thread. Never waits for the runtime, and never throws.
   */
  default void overrideNames(Map<TaskId, List<HostsEntry>> overrides) {}

  /** Whether the runtime, unlike a Docker Engine, installs no firewall rules of its own. */
  boolean needsFirewallRules();

  /**
   * Sets the listener for changes of a network or its containers. Calls come on any thread and may
   * be spurious. A broken watch is resumed by the next {@link #reconcile}.
   */
  void watch(Runnable changed);

  /** Sets the listener, called on any thread, for a broken watch: the runtime may be restarting. */
  default void whenWatchBreaks(Runnable broken) {}

  /** Ends the watch; the bridges stay. */
  void close();
}

package dev.waggle.manager.core.membership.cluster;

import dev.waggle.model.id.NodeId;
import java.util.Collection;
import java.util.List;
import java.util.Optional;
import java.util.stream.Stream;

/**
 * This node's swarm status, as {@code /info} shows it.
 *
 * @param address advertised address without port, empty outside a swarm
 * @param controlAvailable whether this node is a manager that serves requests
 * @param error the node's error message; empty if there is none
 * @param managers all known managers, itself included
 * @param warnings problems that do not stop the node
 */
public record LocalSwarm(
    State state,
    Optional<NodeId> nodeId,
    String address,
    boolean controlAvailable,
    String error,
    List<RemoteManager> managers,
    List<String> warnings) {
  public LocalSwarm {
    managers = List.copyOf(managers);
    warnings = List.copyOf(warnings);
  }

  public LocalSwarm(
      State state,
      Optional<NodeId> nodeId,
      String address,
      boolean controlAvailable,
      String error,
      List<RemoteManager> managers) {
    this(state, nodeId, address, controlAvailable, error, managers, List.of());
  }

  public static final LocalSwarm INACTIVE =
      new LocalSwarm(State.INACTIVE, Optional.empty(), "", false, "", List.of());

  /** Docker's error for a swarm request to a node outside a swarm. */
  public static final String IN_NO_SWARM =
      "This node is not a swarm manager. Use \"docker swarm init\" or \"docker swarm join\" to"
          + " connect this node to swarm and try again.";

  /** Docker's error for a request to a worker that only a manager can serve. */
  public static final String IS_WORKER =
      "This node is not a swarm manager. Worker nodes can't be used to view or modify cluster"
          + " state. Please run this command on a manager node or promote the current node to a"
          + " manager.";

  /** Docker's error while a manager has no cluster state yet. */
  public static final String MANAGER_NOT_READY =
      "This node is not a swarm manager. Manager is being prepared or has trouble connecting to the"
          + " cluster.";

  /** Docker's error for a request to a locked manager. */
  public static final String IS_LOCKED =
      "Swarm is encrypted and needs to be unlocked before it can be used. Please use \"docker"
          + " swarm unlock\" to unlock it.";

  /** A manager at that address which waits for its unlock key. */
  public static LocalSwarm locked(String address) {
    return new LocalSwarm(State.LOCKED, Optional.empty(), address, false, IS_LOCKED, List.of());
  }

  public LocalSwarm withWarnings(Collection<String> more) {
    return more.isEmpty()
        ? this
        : new LocalSwarm(
            state,
            nodeId,
            address,
            controlAvailable,
            error,
            managers,
            Stream.concat(warnings.stream(), more.stream()).toList());
  }

  /** States of a node as the API names them. */
  public enum State {
    INACTIVE("inactive"),
    PENDING("pending"),
    ACTIVE("active"),
    ERROR("error"),
    LOCKED("locked");

    private final String word;

    State(String word) {
      this.word = word;
    }

    public String word() {
      return word;
    }
  }

  /** A manager's id and address with port. */
  public record RemoteManager(String nodeId, String addr) {}

  /** The value of the header {@code Swarm} of {@code /_ping}. */
  public String pingHeader() {
    return state == State.ACTIVE
        ? (controlAvailable ? "active/manager" : "active/worker")
        : state.word();
  }
}

package dev.waggle.manager.core.cluster;

import dev.waggle.dispatch.JoinRequest;
import dev.waggle.manager.core.state.ClusterState;
import dev.waggle.manager.core.state.Rejection;
import dev.waggle.model.object.Cluster;
import dev.waggle.model.object.Node;
import dev.waggle.model.object.RemoteClient;
import dev.waggle.model.spec.Role;
import java.util.List;
import java.util.Optional;
import java.util.stream.Stream;

/**
 * The checks that keep managers of an older version out of a swarm with autolock or remote clients.
 * They would store the unlock key unencrypted, and drop the clients with their next write of the
 * cluster.
 */
public final class OlderManagers {
  static final String AUTOLOCK = "autolock";
  static final String CLIENTS = "remote client access";

  private OlderManagers() {}

  /** Why the node cannot be given that role; empty if it can. */
  public static Optional<Rejection> refusal(ClusterState state, Node node, Role wanted) {
    return inUse(state)
        .filter(any -> wanted == Role.MANAGER && node.spec().wantedRole() != wanted)
        .flatMap(feature -> among(Stream.of(node), feature))
        .or(() -> StateFormat.refusal(state, node, wanted));
  }

  /** Why the machine cannot join in that role; empty if it can. Older versions do not greet. */
  public static Optional<Rejection> refusal(ClusterState state, JoinRequest request, Role role) {
    return inUse(state)
        .filter(any -> role == Role.MANAGER && request.greeting().isEmpty())
        .map(
            feature ->
                Rejection.failedPrecondition(
                    "this swarm uses "
                        + feature
                        + ", which this node's version does not support: upgrade it, or join as a worker"));
  }

  private static Optional<String> inUse(ClusterState state) {
    return state
        .cluster()
        .map(Cluster::bookkeeping)
        .filter(
            kept ->
                kept.unlockKey().isPresent()
                    || !kept.clients().stream().allMatch(RemoteClient::revoked))
        .map(kept -> kept.unlockKey().isPresent() ? AUTOLOCK : CLIENTS);
  }

  /** The managers, and those that are to become one. */
  static Stream<Node> mayLead(ClusterState state) {
    return state.nodes().stream()
        .filter(node -> node.role() == Role.MANAGER || node.spec().wantedRole() == Role.MANAGER);
  }

  /** Names the older ones, if any. Both features came with the version that reports its trust. */
  static Optional<Rejection> among(Stream<Node> nodes, String feature) {
    List<Node> older = nodes.filter(node -> node.bookkeeping().trust().isEmpty()).toList();
    return older.isEmpty() ? Optional.empty() : Optional.of(naming(older, feature));
  }

  static Rejection naming(List<Node> older, String feature) {
    return Rejection.failedPrecondition(
        feature
            + " needs a version that supports it on every manager, and these nodes have"
            + " not reported such a version: "
            + RootRotator.names(older)
            + "; upgrade and start them, or demote them");
  }
}

package dev.waggle.manager.core.membership.cluster;

import dev.waggle.manager.core.state.ClusterState;
import dev.waggle.manager.core.state.Draft;
import dev.waggle.manager.core.state.decision.Decider;
import dev.waggle.manager.core.state.decision.DecisionContext;
import dev.waggle.manager.core.state.decision.NodeNames;
import dev.waggle.model.object.Cluster;
import dev.waggle.model.object.Cluster.RootRotation;
import dev.waggle.model.object.Node;
import dev.waggle.model.object.node.NodeState;
import java.time.Duration;
import java.time.Instant;
import java.util.List;
import java.util.Optional;
import java.util.stream.Stream;

/**
 * Takes a rotation from root A to root B one step further when every node has reported the
 * credentials of the present step. Nodes at consecutive steps accept each other.
 *
 * <pre>
 * step   a node trusts   and shows
 *        A               its certificate by A
 * 1      A               its certificate by B, B signed by A
 * 2      B               the same
 * 3      B               its certificate by B
 * </pre>
 */
public final class RootRotator implements Decider {
  private static final Duration LONG_STEP = Duration.ofSeconds(30);

  @Override
  public void decide(Draft draft, DecisionContext context) {
    Optional<Cluster> cluster = draft.state().cluster();
    Optional<RootRotation> rotation = cluster.flatMap(c -> c.bookkeeping().rootRotation());
    // Check the committed state too: a split transaction may lose the removal of a node.
    if (rotation.isPresent()
        && pendingNodes(cluster.get(), draft.state()).findAny().isEmpty()
        && pendingNodes(cluster.get(), draft.base()).findAny().isEmpty()) {
      draft.put(next(cluster.get(), rotation.get()).withUpdatedAt(context.wallClock()));
    }
  }

  /** Returns a warning that names the offline or slow nodes that hold up a rotation, if any. */
  public static Optional<String> warning(ClusterState state, Instant now) {
    return state
        .cluster()
        .filter(Cluster::rootRotationInProgress)
        .map(cluster -> lateNodes(cluster, state, now))
        .filter(nodes -> !nodes.isEmpty())
        .map(nodes ->
            "WARNING: The rotation of the root CA waits for "
                + NodeNames.of(nodes)
                + ". Start, unlock or upgrade these nodes, or remove them with \"docker node rm\". If you remove a manager, rotate again: it may have the new key.");
  }

  private static List<Node> lateNodes(Cluster cluster, ClusterState state, Instant now) {
    boolean overdue = now.isAfter(cluster.updatedAt().plus(LONG_STEP));
    return pendingNodes(cluster, state)
        .filter(node -> overdue || node.status().state() != NodeState.READY)
        .toList();
  }

  private static Stream<Node> pendingNodes(Cluster cluster, ClusterState state) {
    Optional<String> wanted = Optional.of(cluster.bookkeeping().trustMark());
    return state.nodes().stream().filter(node -> !node.bookkeeping().trust().equals(wanted));
  }

  private static Cluster next(Cluster cluster, RootRotation rotation) {
    if (!rotation.crossSignedCertPem().isEmpty()) {
      return switchTrust(cluster, rotation);
    }
    Optional<RootRotation> rest =
        rotation.bridgeCertPem().isEmpty()
            ? Optional.empty()
            : Optional.of(rotation.withBridgeCertPem(""));
    return cluster
        .withRootRotationInProgress(rest.isPresent())
        .withBookkeeping(cluster.bookkeeping().withRootRotation(rest));
  }

  private static Cluster switchTrust(Cluster cluster, RootRotation next) {
    RootRotation rest =
        next.withBridgeCertPem(next.crossSignedCertPem()).withCrossSignedCertPem("");
    return cluster
        .withTlsInfo(cluster.tlsInfo().withRoot(next.caCertPem()))
        .withJoinTokens(next.tokens())
        .withBookkeeping(
            cluster
                .bookkeeping()
                .withCaCertPem(next.caCertPem())
                .withCaKeyPem(next.caKeyPem())
                .withClients(ClientRules.afterRotation(cluster))
                .withTokens(next.tokens().worker(), next.tokens().manager())
                .withRootRotation(Optional.of(rest)));
  }
}

package dev.waggle.manager.app.membership;

import dev.waggle.dispatch.RenewRequest;
import dev.waggle.manager.adapter.security.CertificateAuthority;
import dev.waggle.manager.adapter.security.Identity;
import dev.waggle.manager.adapter.security.IssuedCertificates;
import dev.waggle.manager.app.manager.CurrentManager;
import dev.waggle.manager.core.cluster.ClusterCommands;
import dev.waggle.manager.core.cluster.LateRenewal;
import dev.waggle.manager.core.decision.RejectedException;
import dev.waggle.manager.core.state.ClusterState;
import dev.waggle.manager.core.state.Rejection;
import dev.waggle.model.id.NodeId;
import dev.waggle.model.object.Cluster;
import dev.waggle.model.object.Node;
import dev.waggle.model.spec.Role;
import java.security.GeneralSecurityException;
import java.time.Instant;
import java.time.InstantSource;
import java.util.Set;
import java.util.stream.Collectors;

/** Signs the nodes' certificates, on the leader, and keeps in the state which they have. */
final class LeaderCertificates {
  private final CurrentManager current;
  private final InstantSource clock;

  LeaderCertificates(CurrentManager current, InstantSource clock) {
    this.current = current;
    this.clock = clock;
  }

  /**
   * A certificate for the key in the request.
   *
   * @return PEM text
   * @throws RejectedException if the request is unusable
   */
  String sign(Cluster cluster, String request, NodeId id, Role role) {
    try {
      return CertificateAuthority.of(
              cluster.bookkeeping().signerCertPem(), cluster.bookkeeping().signerKeyPem(), clock)
          .sign(request, new Identity(id, role, cluster.id()), cluster.spec().nodeCertExpiry());
    } catch (GeneralSecurityException e) {
      throw new RejectedException(
          Rejection.invalidArgument("the certificate request is unusable: " + e.getMessage()));
    }
  }

  /**
   * The next certificate of a node, with the role that it has now.
   *
   * @return PEM text
   * @throws RejectedException if the present one ended too long ago
   */
  String renew(ClusterState state, Node node, RenewRequest request) {
    if (LateRenewal.isOver(state, node)) {
      throw new RejectedException(
          new Rejection.ByEngine(
              Rejection.EngineKind.FORBIDDEN,
              "the certificate of node "
                  + node.id()
                  + " expired too long ago to be renewed: the node must leave the swarm and join it again"));
    }
    String next =
        sign(state.cluster().orElseThrow(), request.certificateRequest(), node.id(), node.role());
    String issued =
        IssuedCertificates.add(next, node.bookkeeping().certificatePem(), request.held());
    current.submit(ClusterCommands.renewed(node.id(), issued, request.raftAddr()));
    return next;
  }

  /** Writes down whose certificate has ended; to be called now and then. */
  void noteEnds() {
    ClusterState state = current.stale();
    Instant now = clock.instant();
    Set<NodeId> ended =
        state.nodes().stream()
            .filter(node -> hasEnded(node, now))
            .map(Node::id)
            .collect(Collectors.toSet());
    if (!LateRenewal.isNoted(state, ended)) {
      current.submit(LateRenewal.note(ended));
    }
  }

  private static boolean hasEnded(Node node, Instant now) {
    return node.bookkeeping()
        .certificatePem()
        .flatMap(IssuedCertificates::end)
        .filter(now::isAfter)
        .isPresent();
  }
}

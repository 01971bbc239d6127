package dev.waggle.manager.app.admission;

import dev.waggle.manager.adapter.gate.access.KeyGuard;
import dev.waggle.manager.adapter.security.CaOrder;
import dev.waggle.manager.adapter.security.CertificateAuthority;
import dev.waggle.manager.adapter.security.ExternalRoot;
import dev.waggle.manager.adapter.security.Identity;
import dev.waggle.manager.adapter.security.IssuedCertificates;
import dev.waggle.manager.adapter.security.NodeCertificate;
import dev.waggle.manager.app.manager.CurrentManager;
import dev.waggle.manager.core.agents.dispatch.WriteBudget;
import dev.waggle.manager.core.membership.cluster.ClusterCommands;
import dev.waggle.manager.core.membership.cluster.LateRenewal;
import dev.waggle.manager.core.state.ClusterState;
import dev.waggle.manager.core.state.Rejection;
import dev.waggle.manager.core.state.decision.Command;
import dev.waggle.manager.core.state.decision.RejectedException;
import dev.waggle.manager.core.state.decision.Verdict;
import dev.waggle.model.id.NodeId;
import dev.waggle.model.object.Cluster;
import dev.waggle.model.object.Node;
import dev.waggle.model.spec.Role;
import dev.waggle.protocol.RenewRequest;
import java.security.GeneralSecurityException;
import java.security.cert.X509Certificate;
import java.time.Instant;
import java.time.InstantSource;
import java.util.Optional;
import java.util.Set;
import java.util.function.Function;
import java.util.function.Predicate;

/** Signs node certificates on the leader, and records them in the cluster state. */
final class LeaderCertificates {
  private final CurrentManager current;
  private final InstantSource clock;
  private final ExternalCaWatch external;

  LeaderCertificates(CurrentManager current, InstantSource clock, ExternalCaWatch external) {
    this.external = external;
    this.current = current;
    this.clock = clock;
  }

  /**
   * A certificate for the key in the request.
   *
   * @return PEM text
   * @throws RejectedException if the request is unusable; 503 if an external CA fails
   */
  String sign(Cluster cluster, String request, NodeId id, Role role) {
    Identity identity = new Identity(id, role, cluster.id());
    Optional<ExternalRoot> root = ExternalRoot.ofNodes(cluster);
    try {
      if (root.isPresent()) {
        return external
            .signer()
            .signForNode(root.get(), CaOrder.node(request, identity), cluster.id());
      }
      return CertificateAuthority.of(
              cluster.bookkeeping().signerCertPem(), cluster.bookkeeping().signerKeyPem(), clock)
          .sign(request, identity, cluster.spec().nodeCertExpiry());
    } catch (GeneralSecurityException e) {
      throw new RejectedException(
          Rejection.invalidArgument("the certificate request is unusable: " + e.getMessage()));
    }
  }

  /**
   * Issues a node's next certificate, with its current role.
   *
   * @param isOwn whether a certificate is the leader's own, which is accepted even if the cluster
   *     state does not list it
   * @return PEM text
   * @throws RejectedException if the current certificate is not listed, or expired too long ago
   */
  String renew(
      ClusterState state, Node node, RenewRequest request, Predicate<X509Certificate> isOwn) {
    Optional<X509Certificate> presented =
        request.held().map(IssuedCertificates::of).flatMap(IssuedCertificates::newest);
    // Check the presented certificate too: after a restore it may be newer than the stored one.
    boolean valid =
        presented.filter(one -> NodeCertificate.isValidAt(one, clock.instant())).isPresent();
    if (!valid && LateRenewal.isOver(state, node)) {
      throw new RejectedException(
          new Rejection.ByEngine(
              Rejection.EngineKind.FORBIDDEN,
              "the certificate of node "
                  + node.id()
                  + " expired too long ago to be renewed: the node must leave the swarm and join it again"));
    }
    if (state.cluster().flatMap(ExternalRoot::ofNodes).isPresent() && !external.isUnavailable()) {
      // Apply the node's write rate limit first, or it could make the CA sign without limit.
      current.submitFor(node.id(), WriteBudget.Cost.RENEWAL, (_, _) -> Verdict.accepted(node.id()));
    }
    String next =
        sign(state.cluster().orElseThrow(), request.certificateRequest(), node.id(), node.role());
    current.submitFor(
        node.id(),
        WriteBudget.Cost.RENEWAL,
        recordRenewal(node.id(), next, presented, isOwn, request.raftAddr()));
    return next;
  }

  /** Stores the new certificate atomically, so concurrent renewals keep each other's keys. */
  static Command<NodeId> recordRenewal(
      NodeId id,
      String next,
      Optional<X509Certificate> presented,
      Predicate<X509Certificate> isOwn,
      Optional<String> raftAddr) {
    return (draft, context) -> {
      Optional<Node> node = draft.state().nodes().get(id);
      IssuedCertificates issued =
          IssuedCertificates.of(
              node.flatMap(found -> found.bookkeeping().certificatePem()).orElse(""));
      if (node.isPresent()
          && presented.isPresent()
          && !isOwn.test(presented.get())
          && !ListedCertificates.isAccepted(draft.state(), node.get(), issued, presented.get())) {
        return Verdict.refused(
            new Rejection.ByEngine(Rejection.EngineKind.FORBIDDEN, KeyGuard.OTHER_KEY));
      }
      return ClusterCommands.recordRenewal(id, issued.add(next, presented), raftAddr)
          .decide(draft, context);
    };
  }

  /** Records which nodes' certificates have expired. Called periodically. */
  void recordExpired(Function<Node, IssuedCertificates> issued) {
    ClusterState state = current.stale();
    Instant now = clock.instant();
    Set<NodeId> expired =
        LateRenewal.expiredNodes(
            state,
            node -> issued.apply(node).expiry().filter(now::isAfter).isPresent(),
            external.isUnavailable());
    if (!LateRenewal.isRecorded(state, expired)) {
      current.submit(LateRenewal.recordExpired(expired));
    }
  }
}

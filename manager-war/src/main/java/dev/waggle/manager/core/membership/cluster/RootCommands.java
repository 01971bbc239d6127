package dev.waggle.manager.core.membership.cluster;

import dev.waggle.manager.core.membership.cluster.RootMaker.NextRoot;
import dev.waggle.manager.core.state.ClusterState;
import dev.waggle.manager.core.state.Draft;
import dev.waggle.manager.core.state.Rejection;
import dev.waggle.manager.core.state.decision.Command;
import dev.waggle.manager.core.state.decision.NodeNames;
import dev.waggle.manager.core.state.decision.Verdict;
import dev.waggle.model.id.ClusterId;
import dev.waggle.model.meta.Feature;
import dev.waggle.model.object.Cluster;
import dev.waggle.model.object.Cluster.RootRotation;
import dev.waggle.model.object.Node;
import dev.waggle.model.spec.Role;
import dev.waggle.model.spec.cluster.CaConfig;
import dev.waggle.model.spec.cluster.ClusterSpec;
import java.util.List;
import java.util.Optional;

/** Starts a rotation of the swarm's root CA. {@link RootRotator} performs the later steps. */
public final class RootCommands {
  private RootCommands() {}

  /**
   * Extends a cluster update with a root CA rotation, if the spec has a signing certificate or a
   * new value of {@code ForceRotate}.
   *
   * @param read the swarm as it is now
   * @param version that the client read; {@code update} refuses any but the present one
   * @throws dev.waggle.manager.core.state.decision.RejectedException if the spec's root is unusable
   */
  public static Command<ClusterId> rotating(
      Command<ClusterId> update, Cluster read, long version, ClusterSpec sent, RootMaker maker) {
    if (read.version().index() != Autolock.effectiveVersion(read, version)) {
      // Do not throw: a retried request must reach the leader, which answers it from the state.
      return Command.of(
          ClusterId::new, (draft, context) -> Verdict.refused(Rejection.outOfSequence()));
    }
    CaConfig asked = sent.caConfig().orElse(CaConfig.DEFAULT);
    if (asked.signingCaCert().orElse("").isEmpty() && forced(sent) == forced(read.spec())) {
      maker.requireSigners(read, asked);
      return update;
    }
    NextRoot next = maker.next(read, asked);
    return Command.of(
        ClusterId::new,
        (draft, context) -> {
          Verdict<ClusterId> updated = update.decide(draft, context);
          return updated instanceof Verdict.Refused
              ? updated
              : ClusterCommands.withCluster(draft, cluster -> begin(cluster, next, draft));
        });
  }

  /**
   * Wraps an admission so that it fails if the CA has changed since the certificate was signed. A
   * rotation does not wait for nodes that are not yet in the state.
   *
   * @param signer the cluster object at the time of signing
   */
  public static <R> Command<R> signedBy(Cluster signer, Command<R> admission) {
    String trust = signer.bookkeeping().trust();
    return (draft, context) ->
        ClusterCommands.withCluster(
            draft,
            now ->
                now.bookkeeping().trust().equals(trust)
                    ? admission.decide(draft, context)
                    : Verdict.refused(
                        Rejection.unavailable("the swarm's root CA has just changed: try again")));
  }

  private static Verdict<ClusterId> begin(Cluster cluster, NextRoot next, Draft draft) {
    Cluster.Bookkeeping kept = withKey(cluster.bookkeeping(), next.rotation());
    if (next.rotation().caCertPem().equals(kept.signerCertPem())) {
      draft.put(cluster.withBookkeeping(kept));
      return Verdict.accepted(cluster.id());
    }
    List<Node> older = older(draft.state());
    if (!older.isEmpty()) {
      return Verdict.refused(
          Rejection.failedPrecondition(
              "the root CA cannot be rotated while these nodes may run an older version of Waggle: "
                  + NodeNames.of(older)
                  + "; upgrade or remove them"));
    }

    // Nodes that lag behind the previous rotation still need its cross-signed certificate.
    RootRotation rotation =
        next.rotation()
            .withBridgeCertPem(kept.rootRotation().map(RootRotation::bridgeCertPem).orElse(""));
    draft.put(
        cluster
            .withSpec(pinned(cluster.spec(), kept.caCertPem()))
            .withRootRotationInProgress(true)
            .withTlsInfo(next.shown().trusting(kept.caCertPem()))
            .withBookkeeping(
                kept.withRootRotation(Optional.of(rotation))
                    .withLastForcedRotation(forced(cluster.spec()))));
    return Verdict.accepted(cluster.id());
  }

  /** Adds or removes (for an external CA) the key of an existing root, without a rotation. */
  private static Cluster.Bookkeeping withKey(Cluster.Bookkeeping kept, RootRotation given) {
    String root = given.caCertPem();
    return kept.withCaKeyPem(root.equals(kept.caCertPem()) ? given.caKeyPem() : kept.caKeyPem())
        .withRootRotation(
            kept.rootRotation()
                .map(
                    next ->
                        root.equals(next.caCertPem())
                            ? next.withCaKeyPem(given.caKeyPem())
                            : next));
  }

  /** Ties external CAs without a root to the current one, so they never sign for the next. */
  private static ClusterSpec pinned(ClusterSpec spec, String rootPem) {
    return spec.withCaConfig(
        spec.caConfig()
            .map(
                ca ->
                    ca.withExternalCas(
                        ca.externalCas()
                            .map(
                                all ->
                                    all.stream()
                                        .map(one -> one.withDefaultRoot(rootPem))
                                        .toList()))));
  }

  /** Returns the nodes that cannot rotate, except joining workers, whose version is unknown. */
  private static List<Node> older(ClusterState state) {
    return state.nodes().stream()
        .filter(node -> node.role() == Role.MANAGER || !node.hostname().isEmpty())
        .filter(node -> !node.supports(Feature.ROOT_ROTATION))
        .toList();
  }

  private static long forced(ClusterSpec spec) {
    return spec.caConfig().flatMap(CaConfig::forceRotate).orElse(0L);
  }
}

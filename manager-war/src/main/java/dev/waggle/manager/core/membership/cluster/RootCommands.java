package dev.waggle.manager.core.membership.cluster;

import dev.waggle.manager.core.membership.cluster.RootMaker.NextRoot;
import dev.waggle.manager.core.state.Draft;
import dev.waggle.manager.core.state.Rejection;
import dev.waggle.manager.core.state.decision.Command;
import dev.waggle.manager.core.state.decision.Verdict;
import dev.waggle.model.id.ClusterId;
import dev.waggle.model.object.Cluster;
import dev.waggle.model.object.Cluster.RootRotation;
import dev.waggle.model.spec.cluster.CaConfig;
import dev.waggle.model.spec.cluster.ClusterSpec;
import java.util.Optional;

/** Starts a rotation of the swarm's root CA. {@link RootRotator} performs the later steps. */
public final class RootCommands {
  private RootCommands() {}

  /**
   * Extends a cluster update with a root CA rotation, if the spec has a signing certificate or a
   * new value of {@code ForceRotate}.
   *
   * @param current the swarm as it is now
   * @param version that the client read; {@code update} refuses any but the present one
   * @throws dev.waggle.manager.core.state.decision.RejectedException if the spec's root is unusable
   */
  public static Command<ClusterId> withRotation(
      Command<ClusterId> update, Cluster current, long version, ClusterSpec sent, RootMaker maker) {
    if (current.version().index() != Autolock.effectiveVersion(current, version)) {
      // Do not throw: a retried request must reach the leader, which answers it from the state.
      return Command.of(ClusterId::new, (_, _) -> Verdict.refused(Rejection.outOfSequence()));
    }
    CaConfig requested = sent.caConfig().orElse(CaConfig.DEFAULT);
    if (requested.signingCaCert().orElse("").isEmpty()
        && forceCounter(sent) == forceCounter(current.spec())) {
      maker.requireSigners(current, requested);
      return update;
    }
    NextRoot next = maker.next(current, requested);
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
  public static <R> Command<R> ifCaUnchanged(Cluster signer, Command<R> admission) {
    String trust = signer.bookkeeping().trustMark();
    return (draft, context) ->
        ClusterCommands.withCluster(
            draft,
            latest ->
                latest.bookkeeping().trustMark().equals(trust)
                    ? admission.decide(draft, context)
                    : Verdict.refused(
                        Rejection.unavailable("the swarm's root CA has just changed: try again")));
  }

  private static Verdict<ClusterId> begin(Cluster cluster, NextRoot next, Draft draft) {
    Cluster.Bookkeeping internal = withKey(cluster.bookkeeping(), next.rotation());
    if (next.rotation().caCertPem().equals(internal.signerCertPem())) {
      draft.put(cluster.withBookkeeping(internal));
      return Verdict.accepted(cluster.id());
    }

    // Nodes that lag behind the previous rotation still need its cross-signed certificate.
    RootRotation rotation =
        next.rotation()
            .withBridgeCertPem(internal.rootRotation().map(RootRotation::bridgeCertPem).orElse(""));
    draft.put(
        cluster
            .withSpec(withCaRoots(cluster.spec(), internal.caCertPem()))
            .withRootRotationInProgress(true)
            .withTlsInfo(next.tlsInfo().withRoot(internal.caCertPem()))
            .withBookkeeping(
                internal
                    .withRootRotation(Optional.of(rotation))
                    .withLastForcedRotation(forceCounter(cluster.spec()))));
    return Verdict.accepted(cluster.id());
  }

  /** Adds or removes (for an external CA) the key of an existing root, without a rotation. */
  private static Cluster.Bookkeeping withKey(Cluster.Bookkeeping internal, RootRotation given) {
    String root = given.caCertPem();
    return internal
        .withCaKeyPem(root.equals(internal.caCertPem()) ? given.caKeyPem() : internal.caKeyPem())
        .withRootRotation(
            internal
                .rootRotation()
                .map(next ->
                    root.equals(next.caCertPem()) ? next.withCaKeyPem(given.caKeyPem()) : next));
  }

  /** Ties external CAs without a root to the current one, so they never sign for the next. */
  private static ClusterSpec withCaRoots(ClusterSpec spec, String rootPem) {
    return spec.withCaConfig(
        spec.caConfig()
            .map(ca ->
                ca.withExternalCas(
                    ca.externalCas()
                        .map(all ->
                            all.stream().map(one -> one.withDefaultRoot(rootPem)).toList()))));
  }

  private static long forceCounter(ClusterSpec spec) {
    return spec.caConfig().flatMap(CaConfig::forceRotate).orElse(0L);
  }
}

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

/** Begins a rotation of the swarm's root; {@link RootRotator} carries it on. */
public final class RootCommands {
  private RootCommands() {}

  /**
   * An update of the settings, together with the rotation that they ask for, if any: by a
   * certificate, or by another value of {@code ForceRotate}.
   *
   * @param read the swarm as it is now
   * @param version that the client read; {@code update} refuses any but the present one
   * @throws dev.waggle.manager.core.state.decision.RejectedException if the root in them is
   *     unusable
   */
  public static Command<ClusterId> rotating(
      Command<ClusterId> update, Cluster read, long version, ClusterSpec sent, RootMaker maker) {
    if (read.version().index() != Autolock.meant(read, version)) {
      // Not thrown: a request that comes again is answered from the state, without this command.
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
   * An admission that holds only while certificates are issued as they were when it was signed. A
   * rotation does not wait for a node that it does not know yet.
   *
   * @param signer the swarm as it was then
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

    // Nodes that have not followed the rotation before this one still need its bridge.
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

  /** A root that the swarm has gets its key, or leaves it to an external CA, without a rotation. */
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

  /** An external CA that names no root would else be asked to sign for the next one. */
  private static ClusterSpec pinned(ClusterSpec spec, String rootPem) {
    return spec.withCaConfig(
        spec.caConfig()
            .map(
                ca ->
                    ca.withExternalCas(
                        ca.externalCas()
                            .map(all -> all.stream().map(one -> one.orFor(rootPem)).toList()))));
  }

  /** A worker that is joining has said nothing yet, and is waited for. A manager might lead. */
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

package dev.waggle.manager.adapter.security;

import dev.waggle.manager.core.Clusters;
import dev.waggle.manager.core.CommandRunner;
import dev.waggle.manager.core.membership.cluster.ClusterCommands;
import dev.waggle.manager.core.membership.cluster.NewCluster;
import dev.waggle.manager.core.membership.cluster.NewNode;
import dev.waggle.manager.core.membership.cluster.RootCommands;
import dev.waggle.manager.core.membership.cluster.RootRotator;
import dev.waggle.manager.core.membership.cluster.TokenRotation;
import dev.waggle.manager.core.state.decision.Command;
import dev.waggle.manager.core.state.decision.Verdict;
import dev.waggle.model.id.ClusterId;
import dev.waggle.model.id.NodeId;
import dev.waggle.model.object.Cluster;
import dev.waggle.model.object.node.NodeDescription;
import dev.waggle.model.spec.Availability;
import dev.waggle.model.spec.Role;
import dev.waggle.model.spec.cluster.CaConfig;
import dev.waggle.model.spec.cluster.ClusterSpec;
import dev.waggle.protocol.AgentMessage.Hello;
import dev.waggle.protocol.NodeCredentials;
import java.security.GeneralSecurityException;
import java.time.Duration;
import java.util.Optional;

/** A swarm's state with a real authority, and the commands of a root rotation. */
final class RotatingSwarm {
  static final ExternalSigner SIGNER =
      new ExternalSigner(new Cfssl(Optional::empty, Duration.ofMinutes(1)), Swarm.CLOCK);
  static final Roots ROOTS = new Roots(Swarm.CLOCK, SIGNER);
  static final NodeId FOUNDER = Clusters.nodeId("founder");

  final CommandRunner runner = new CommandRunner();

  RotatingSwarm() {
    NewCluster.Authority authority = ROOTS.initialRoot(CaConfig.DEFAULT);
    runner.done(
        ClusterCommands.create(
            new NewCluster(
                Swarm.CLUSTER,
                Optional.empty(),
                NewCluster.Addresses.DEFAULT,
                authority,
                joining(FOUNDER))));
  }

  static NewNode joining(NodeId id) {
    return new NewNode(
        id, Role.WORKER, Availability.ACTIVE, "", NodeDescription.EMPTY, "a:1", Optional.empty());
  }

  static Hello hello(NodeId id, Optional<String> trust) {
    NodeDescription named = NodeDescription.EMPTY.withHostname(Optional.of("host"));
    return new Hello(1, id, "p", Optional.empty(), Optional.empty(), named).withTrust(trust);
  }

  Cluster cluster() {
    return runner.state().cluster().orElseThrow();
  }

  CaConfig settings() {
    return cluster().spec().caConfig().orElseThrow();
  }

  CaConfig forced() {
    return settings().withForceRotate(Optional.of(settings().forceRotate().orElse(0L) + 1));
  }

  CaConfig bringing(String certificate, String key) {
    return settings()
        .withSigningCaCert(Optional.of(certificate))
        .withSigningCaKey(Optional.of(key));
  }

  Command<ClusterId> update(CaConfig asked) {
    ClusterSpec spec = cluster().spec().withCaConfig(asked);
    long version = cluster().version().index();
    return RootCommands.withRotation(
        ClusterCommands.update(version, spec, TokenRotation.NONE), cluster(), version, spec, ROOTS);
  }

  void decide() {
    runner.done((draft, context) -> {
      new RootRotator().decide(draft, context);
      return Verdict.accepted(true);
    });
  }

  /** Returns the credentials that the current CA would issue to the node. */
  NodeCredentials issue(NodeId id) throws GeneralSecurityException {
    Cluster.Bookkeeping kept = cluster().bookkeeping();
    NodeKey key = NodeKey.generate();
    String signed =
        CertificateAuthority.of(kept.signerCertPem(), kept.signerKeyPem(), Swarm.CLOCK)
            .sign(key.request(), new Identity(id, Role.WORKER, Swarm.CLUSTER), Duration.ofDays(90));
    return new NodeCredentials(signed + kept.intermediates(), key.pem(), kept.caCertPem());
  }
}

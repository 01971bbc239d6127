package dev.waggle.manager.core.membership.backup;

import dev.waggle.manager.core.membership.cluster.NewCluster;
import dev.waggle.manager.core.state.ClusterState;
import dev.waggle.manager.core.state.Draft;
import dev.waggle.manager.core.state.Restorations;
import dev.waggle.manager.core.state.decision.DecisionContext;
import dev.waggle.model.id.ClusterId;
import dev.waggle.model.id.NodeId;
import dev.waggle.model.meta.Version;
import dev.waggle.model.object.Cluster;
import dev.waggle.model.object.Node;
import dev.waggle.model.object.node.NodeState;
import dev.waggle.model.spec.Availability;
import java.util.List;
import java.util.Optional;
import java.util.OptionalLong;

/**
 * The first state of {@code waggle restore --rehearse}: the backup's objects in another swarm. It
 * has its own id and CA, so no node of the real swarm accepts it, whatever its version. It keeps no
 * address of those nodes, so nothing calls or probes them.
 */
public record Rehearsal(ClusterId id, NewCluster.Authority authority) {
  public static final String NODE_MESSAGE =
      "this swarm is a rehearsal of a restore: no node takes part";

  /** Returns the backup with the rehearsal's cluster id and CA, and with all nodes Down. */
  public RestoredState detach(RestoredState restored, DecisionContext context) {
    Draft draft = new Draft(restored.backup());
    Cluster real = restored.backup().cluster().orElseThrow();
    draft.remove(real);
    draft.put(rehearsalCluster(real));
    restored.backup().nodes().forEach(node -> draft.put(asDown(withoutAddresses(node), context)));
    return new RestoredState(RestoredState.apply(draft, context), restored.takenAt());
  }

  private Cluster rehearsalCluster(Cluster real) {
    Cluster.Bookkeeping internal =
        real.bookkeeping()
            .withTokens(authority.tokens().worker(), authority.tokens().manager())
            .with()
            .caKeyPem(authority.keyPem())
            .caCertPem(authority.certPem())
            .rootRotation(Optional.empty())
            .clients(List.of())
            .build();
    return real.withSpec(
            real.spec()
                .withCaConfig(
                    real.spec()
                        .caConfig()
                        .map(ca -> ca.withoutSigningKey().withExternalCas(Optional.empty()))))
        .withId(id)
        .withVersion(Version.NONE)
        .withTlsInfo(authority.tlsInfo())
        .withRootRotationInProgress(false)
        .withJoinTokens(authority.tokens())
        .withBookkeeping(internal);
  }

  private static Node withoutAddresses(Node node) {
    return node.withBookkeeping(
        node.bookkeeping().withClusterAddr(Optional.empty()).withProbe(Optional.empty()));
  }

  /** Marks a restored state as a rehearsal, and drains its manager, which runs no agent. */
  public static ClusterState mark(ClusterState restored, NodeId self, DecisionContext context) {
    Draft draft = new Draft(restored);
    Node node = restored.nodes().get(self).orElseThrow();
    draft.put(
        asDown(node, context)
            .withSpec(node.spec().withAvailability(Availability.DRAIN))
            .withDescription(node.description().withHostname(Optional.of("rehearsal"))));
    Restorations.update(draft, was -> was.withRehearsal(true));
    return RestoredState.apply(draft, context);
  }

  private static Node asDown(Node node, DecisionContext context) {
    return node.withStatus(node.status().withState(NodeState.DOWN).withMessage(NODE_MESSAGE))
        .withBookkeeping(
            node.bookkeeping().withDownSinceMillis(OptionalLong.of(context.clusterMillis())));
  }
}

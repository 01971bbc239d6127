package dev.waggle.manager.core.membership.cluster;

import dev.waggle.manager.core.membership.cluster.NewCluster.Addresses;
import dev.waggle.manager.core.membership.cluster.NewCluster.Authority;
import dev.waggle.manager.core.state.decision.DecisionContext;
import dev.waggle.model.meta.Version;
import dev.waggle.model.object.Cluster;
import dev.waggle.model.object.Node;
import dev.waggle.model.object.node.NodeState;
import dev.waggle.model.object.node.NodeStatus;
import dev.waggle.model.spec.NodeSpec;
import dev.waggle.model.spec.cluster.ClusterSpec;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.OptionalLong;

/** Creates the initial objects of a new swarm or node. */
final class NewObjects {
  private static final long FIRST_EPOCH = 1;

  private NewObjects() {}

  static Cluster cluster(NewCluster params, DecisionContext context) {
    Addresses addresses = params.addresses().orDefault();
    ClusterSpec spec = ClusterSpecs.forInit(params.spec());
    return new Cluster(
        params.id(),
        Version.NONE,
        context.wallClock(),
        context.wallClock(),
        spec,
        params.authority().tlsInfo(),
        false,
        addresses.pool(),
        addresses.subnetSize(),
        addresses.dataPathPort(),
        Optional.of(params.authority().tokens()),
        bookkeeping(params.authority()));
  }

  private static Cluster.Bookkeeping bookkeeping(Authority authority) {
    return new Cluster.Bookkeeping(
        authority.keyPem(),
        authority.certPem(),
        authority.tokens().worker(),
        authority.tokens().manager(),
        Optional.empty(),
        Optional.empty(),
        0,
        FIRST_EPOCH,
        Cluster.FORMAT,
        RaftIds.FIRST + 1,
        Map.of(),
        Cluster.Settings.DEFAULT,
        List.of(),
        Optional.empty(),
        Optional.empty(),
        Optional.empty(),
        Optional.empty(),
        Optional.empty(),
        Optional.empty(),
        Optional.empty(),
        Optional.empty());
  }

  /** Creates a node in state Unknown. It becomes Ready when its agent opens a session. */
  static Node node(NewNode joining, Optional<String> raftId, long epoch, DecisionContext context) {
    return new Node(
        joining.id(),
        Version.NONE,
        context.wallClock(),
        context.wallClock(),
        NodeSpec.of(joining.role(), joining.availability()),
        joining.description(),
        NodeStatus.of(NodeState.UNKNOWN),
        Optional.empty(),
        Node.Bookkeeping.WORKER
            .withCertificatePem(joining.certificatePem())
            .withRaft(raftId, joining.raftAddr())
            .withClusterAddr(joining.clusterAddr())
            .withObservedRole(joining.role())
            .withCertifiedEpoch(OptionalLong.of(epoch)));
  }
}

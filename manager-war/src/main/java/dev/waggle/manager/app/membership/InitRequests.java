package dev.waggle.manager.app.membership;

import dev.waggle.manager.adapter.node.NetworkRules;
import dev.waggle.manager.adapter.security.ExternalRoot;
import dev.waggle.manager.adapter.security.Identity;
import dev.waggle.manager.adapter.security.NodeKey;
import dev.waggle.manager.adapter.security.Roots;
import dev.waggle.manager.app.manager.LeaderContext;
import dev.waggle.manager.core.membership.cluster.Autolock;
import dev.waggle.manager.core.membership.cluster.ClusterCommands;
import dev.waggle.manager.core.membership.cluster.NewCluster;
import dev.waggle.manager.core.membership.cluster.NewNode;
import dev.waggle.manager.core.membership.cluster.UnlockKeys;
import dev.waggle.manager.core.membership.lifecycle.NodeAction.Install;
import dev.waggle.manager.core.membership.lifecycle.NodeRequest;
import dev.waggle.manager.core.state.decision.Command;
import dev.waggle.model.api.SwarmInitRequest;
import dev.waggle.model.id.ClusterId;
import dev.waggle.model.id.NodeId;
import dev.waggle.model.object.node.NodeDescription;
import dev.waggle.model.spec.Availability;
import dev.waggle.model.spec.Role;
import dev.waggle.model.spec.cluster.CaConfig;
import dev.waggle.model.spec.cluster.ClusterSpec;
import dev.waggle.protocol.LockSetting;
import dev.waggle.protocol.ManagerAddress;
import dev.waggle.protocol.NodeCredentials;
import dev.waggle.protocol.NodeIdentity;
import dev.waggle.protocol.NodeIdentity.DiskIdentity;
import dev.waggle.protocol.NodeIdentity.Listeners;
import dev.waggle.protocol.NodeIdentity.Stage;
import dev.waggle.protocol.RaftMembership;
import java.util.List;
import java.util.Optional;
import java.util.stream.Stream;

/** Checks a {@code swarm init}, and prepares a new swarm's CA, identity and first entries. */
final class InitRequests {

  private final NodeRuntime runtime;
  private final NodeAddresses addresses;

  InitRequests(NodeRuntime runtime, NodeAddresses addresses) {
    this.runtime = runtime;
    this.addresses = addresses;
  }

  NodeRequest.CreateSwarm prepareNewSwarm(SwarmInitRequest request) {
    Listeners listeners = addresses.forInit(request);
    NewCluster.Addresses networks = networks(request);
    Availability availability = NodeAvailability.parse(request.availability());
    NewCluster.Authority authority =
        new Roots(runtime.clock())
            .initialRoot(request.spec().flatMap(ClusterSpec::caConfig).orElse(CaConfig.DEFAULT));
    NodeIdentity identity = identity(listeners);
    NodeCredentials credentials = credentials(authority, identity, request);
    Command<ClusterId> createCluster =
        ClusterCommands.create(
            new NewCluster(
                identity.clusterId(),
                request.spec(),
                networks,
                authority,
                node(identity, availability, credentials)));
    Optional<String> unlockKey = unlockKey(request);
    return new NodeRequest.CreateSwarm(
        new Install(identity, credentials, new LockSetting(unlockKey, 0, 0)),
        Optional.empty(),
        Stream.<Command<?>>concat(
                Stream.of(createCluster), unlockKey.map(Autolock::enableAtInit).stream())
            .toList());
  }

  NodeRequest.Force prepareForce(SwarmInitRequest request) {
    return new NodeRequest.Force(
        request.advertiseAddr().orElse("").isEmpty()
            ? Optional.empty()
            : Optional.of(addresses.forInit(request)),
        unlockKey(request).map(Autolock::switchOn));
  }

  private static NewNode node(
      NodeIdentity identity, Availability availability, NodeCredentials credentials) {
    return new NewNode(
        identity.nodeId(),
        Role.MANAGER,
        availability,
        credentials.certificate(),
        NodeDescription.EMPTY,
        identity.listeners().advertise(),
        Optional.of(identity.listeners().raft()));
  }

  /** Generates an unlock key if autolock is requested, either in the spec or at the top level. */
  private static Optional<String> unlockKey(SwarmInitRequest request) {
    boolean asked =
        request.autoLockManagers().orElse(false)
            || request.spec().filter(ClusterSpec::autoLockManagers).isPresent();
    return asked ? Optional.of(UnlockKeys.generate(LeaderContext::randomId)) : Optional.empty();
  }

  private static NewCluster.Addresses networks(SwarmInitRequest request) {
    List<String> pools = request.defaultAddrPool().orElse(List.of());
    return new NewCluster.Addresses(
        request.defaultAddrPool(),
        NetworkRules.subnetSize(pools, request.subnetSize().orElse(0L)),
        NetworkRules.dataPathPort(request.dataPathPort().orElse(0L)));
  }

  private NodeIdentity identity(Listeners listeners) {
    NodeId id = new NodeId(LeaderContext.randomId());
    String raftId = RaftMembership.raftId(id, 1);
    return new NodeIdentity(
        NodeIdentity.FORMAT,
        id,
        new ClusterId(LeaderContext.randomId()),
        Role.MANAGER,
        Stage.ISSUED,
        runtime.facts().freshEpoch(1),
        List.of(new ManagerAddress(id, listeners.advertise())),
        Optional.of(
            new RaftMembership(
                raftId, List.of(new RaftMembership.Voter(raftId, listeners.raft())))),
        listeners,
        DiskIdentity.NONE);
  }

  private NodeCredentials credentials(
      NewCluster.Authority authority, NodeIdentity identity, SwarmInitRequest request) {
    NodeKey key = NodeKey.generate();
    ClusterSpec spec = request.spec().orElse(ClusterSpec.DEFAULT);
    String root = authority.certPem();
    String certificate =
        new Roots(runtime.clock())
            .signFirstManager(
                ExternalRoot.of(root, spec.caConfig().orElse(CaConfig.DEFAULT), root),
                authority.keyPem(),
                key,
                new Identity(identity.nodeId(), Role.MANAGER, identity.clusterId()),
                spec.nodeCertExpiry());
    return new NodeCredentials(certificate, key.pem(), root);
  }
}

package dev.waggle.manager.app.membership;

import dev.waggle.dispatch.Epoch;
import dev.waggle.dispatch.LockSetting;
import dev.waggle.dispatch.ManagerAddress;
import dev.waggle.dispatch.NodeIdentity;
import dev.waggle.dispatch.NodeIdentity.Listeners;
import dev.waggle.dispatch.NodeIdentity.Place;
import dev.waggle.dispatch.NodeIdentity.Stage;
import dev.waggle.dispatch.RaftSeat;
import dev.waggle.manager.adapter.node.NetworkRules;
import dev.waggle.manager.adapter.security.CertificateAuthority;
import dev.waggle.manager.adapter.security.Identity;
import dev.waggle.manager.adapter.security.JoinToken;
import dev.waggle.manager.adapter.security.NodeKey;
import dev.waggle.manager.adapter.security.Roots;
import dev.waggle.manager.app.manager.LeaderContext;
import dev.waggle.manager.core.cluster.Autolock;
import dev.waggle.manager.core.cluster.ClusterCommands;
import dev.waggle.manager.core.cluster.NewCluster;
import dev.waggle.manager.core.cluster.NewNode;
import dev.waggle.manager.core.cluster.UnlockKeys;
import dev.waggle.manager.core.decision.Command;
import dev.waggle.model.api.SwarmInitRequest;
import dev.waggle.model.id.ClusterId;
import dev.waggle.model.id.NodeId;
import dev.waggle.model.object.node.NodeDescription;
import dev.waggle.model.spec.Availability;
import dev.waggle.model.spec.Role;
import dev.waggle.model.spec.cluster.CaConfig;
import dev.waggle.model.spec.cluster.ClusterSpec;
import dev.waggle.node.NodeCredentials;
import java.security.GeneralSecurityException;
import java.security.SecureRandom;
import java.time.Duration;
import java.util.HexFormat;
import java.util.List;
import java.util.Optional;

/**
 * {@code swarm init}: a new CA, a log with one voter, and the cluster object as its first entry.
 */
final class SwarmInit {
  private static final SecureRandom RANDOM = new SecureRandom();
  private static final int NONCE_BYTES = 16;

  private final NodeRuntime runtime;
  private final NodeAddresses addresses;
  private final SoleLeadership leadership;

  SwarmInit(NodeRuntime runtime, NodeAddresses addresses, SoleLeadership leadership) {
    this.runtime = runtime;
    this.addresses = addresses;
    this.leadership = leadership;
  }

  /** Makes the swarm; when anything fails the node is in no swarm, as before. */
  NodeId found(SwarmInitRequest request) {
    Listeners doors = addresses.forInit(request);
    NewCluster.Addresses networks = networks(request);
    Availability availability = NodeAvailability.parse(request.availability());
    CertificateAuthority authority =
        new Roots(runtime.clock())
            .first(request.spec().flatMap(ClusterSpec::caConfig).orElse(CaConfig.DEFAULT));
    NodeIdentity identity = identity(doors);
    NodeCredentials credentials = credentials(authority, identity, request);
    Command<ClusterId> first =
        ClusterCommands.found(
            new NewCluster(
                identity.clusterId(),
                request.spec(),
                networks,
                stored(authority),
                node(identity, availability, credentials)));
    Optional<String> unlockKey = unlockKey(request);
    try {
      runtime.home().install(identity, credentials, new LockSetting(unlockKey, 0, 0));
      runtime.done(Step.IDENTITY_KEPT);
      runtime.open(identity);
      leadership.decide(first);
      unlockKey.map(Autolock::begin).ifPresent(leadership::decide);
      runtime.lock().follow();
      runtime.done(Step.CLUSTER_WRITTEN);
      runtime.settled(identity);
      return identity.nodeId();
    } catch (RuntimeException e) {
      undo();
      throw e;
    }
  }

  /** A new CA as the state keeps it, with new join tokens. */
  static NewCluster.Authority stored(CertificateAuthority authority) {
    return new NewCluster.Authority(
        authority.keyPem(),
        authority.root().pem(),
        authority.root().tlsInfo(),
        JoinToken.createPair(authority.root(), RANDOM));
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

  /** The one asks for autolock in the spec, the other beside it. */
  private static Optional<String> unlockKey(SwarmInitRequest request) {
    boolean asked =
        request.autoLockManagers().orElse(false)
            || request.spec().filter(ClusterSpec::autoLockManagers).isPresent();
    return asked ? Optional.of(UnlockKeys.fresh(LeaderContext::randomId)) : Optional.empty();
  }

  /**
   * For a swarm that was made anew on this manager; one that had autolock keeps it, and its key.
   */
  void lockIfAsked(SwarmInitRequest request) {
    unlockKey(request).map(Autolock::switchOn).ifPresent(leadership::decide);
    runtime.lock().follow();
  }

  private static NewCluster.Addresses networks(SwarmInitRequest request) {
    List<String> pools = request.defaultAddrPool().orElse(List.of());
    return new NewCluster.Addresses(
        request.defaultAddrPool(),
        NetworkRules.subnetSize(pools, request.subnetSize().orElse(0L)),
        NetworkRules.dataPathPort(request.dataPathPort().orElse(0L)));
  }

  private void undo() {
    runtime.closeParts();
    runtime.home().wipe();
  }

  /** Whether a kill interrupted the founding of this swarm: nobody was told that it exists. */
  boolean isUnfinished(NodeIdentity identity) {
    return identity.stage() == Stage.ISSUED
        && identity.seat().filter(RaftSeat::isAlone).isPresent();
  }

  /** Ends what a kill interrupted: the swarm is there if its first entry is, else it never was. */
  void resume(NodeIdentity identity) {
    if (runtime.home().isLocked()) {
      undo(); // nobody was told its key
      return;
    }
    runtime.open(identity);
    leadership.await();
    if (runtime.current().read().cluster().isPresent()) {
      runtime.settled(identity);
    } else {
      undo();
    }
  }

  private NodeIdentity identity(Listeners doors) {
    NodeId id = new NodeId(LeaderContext.randomId());
    String raftId = RaftSeat.raftId(id, 1);
    return new NodeIdentity(
        NodeIdentity.FORMAT,
        id,
        new ClusterId(LeaderContext.randomId()),
        Role.MANAGER,
        Stage.ISSUED,
        epoch(1),
        List.of(new ManagerAddress(id, doors.advertise())),
        Optional.of(new RaftSeat(raftId, List.of(new RaftSeat.Voter(raftId, doors.raft())))),
        doors,
        Place.NONE);
  }

  /** An epoch that no other manager can have begun by chance. */
  static Epoch epoch(long count) {
    byte[] nonce = new byte[NONCE_BYTES];
    RANDOM.nextBytes(nonce);
    return new Epoch(count, HexFormat.of().formatHex(nonce));
  }

  private static NodeCredentials credentials(
      CertificateAuthority authority, NodeIdentity identity, SwarmInitRequest request) {
    NodeKey key = NodeKey.generate();
    Duration lifetime =
        request
            .spec()
            .map(spec -> spec.nodeCertExpiry())
            .orElse(CertificateAuthority.DEFAULT_NODE_LIFETIME);
    try {
      String certificate =
          authority.sign(
              key.request(),
              new Identity(identity.nodeId(), Role.MANAGER, identity.clusterId()),
              lifetime);
      return new NodeCredentials(certificate, key.pem(), authority.root().pem());
    } catch (GeneralSecurityException e) {
      throw new IllegalStateException("cannot sign the first certificate: " + e.getMessage(), e);
    }
  }
}

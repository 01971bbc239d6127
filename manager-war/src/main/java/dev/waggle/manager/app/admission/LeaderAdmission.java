package dev.waggle.manager.app.admission;

import dev.waggle.manager.adapter.node.Addressing;
import dev.waggle.manager.adapter.security.JoinClient;
import dev.waggle.manager.adapter.security.JoinToken;
import dev.waggle.manager.adapter.security.SameKey;
import dev.waggle.manager.app.manager.LeaderContext;
import dev.waggle.manager.app.manager.UnsaidVersions;
import dev.waggle.manager.core.commands.node.MixedAddresses;
import dev.waggle.manager.core.membership.cluster.Admission;
import dev.waggle.manager.core.membership.cluster.Admitted;
import dev.waggle.manager.core.membership.cluster.ClusterCommands;
import dev.waggle.manager.core.membership.cluster.NewNode;
import dev.waggle.manager.core.membership.cluster.RoleCommands;
import dev.waggle.manager.core.membership.cluster.RootCommands;
import dev.waggle.manager.core.membership.lifecycle.ManagerList;
import dev.waggle.manager.core.state.ClusterState;
import dev.waggle.manager.core.state.Rejection;
import dev.waggle.manager.core.state.decision.Command;
import dev.waggle.manager.core.state.decision.RejectedException;
import dev.waggle.manager.core.state.decision.UpgradeRule;
import dev.waggle.manager.core.state.decision.Verdict;
import dev.waggle.model.id.NodeId;
import dev.waggle.model.meta.Release;
import dev.waggle.model.net.HostAndPort;
import dev.waggle.model.object.Cluster;
import dev.waggle.model.object.JoinTokens;
import dev.waggle.model.object.Node;
import dev.waggle.model.object.node.NodeDescription;
import dev.waggle.model.spec.Availability;
import dev.waggle.model.spec.Role;
import dev.waggle.protocol.AddressChange;
import dev.waggle.protocol.Epoch;
import dev.waggle.protocol.EpochStatus;
import dev.waggle.protocol.JoinGrant;
import dev.waggle.protocol.JoinRequest;
import dev.waggle.protocol.LockSetting;
import dev.waggle.protocol.NodeCredentials;
import dev.waggle.protocol.NodeIdentity;
import dev.waggle.protocol.RaftMembership;
import dev.waggle.protocol.RenewGrant;
import dev.waggle.protocol.RenewRequest;
import dev.waggle.protocol.ReportLimits;
import dev.waggle.protocol.RootAnswer;
import java.lang.System.Logger;
import java.lang.System.Logger.Level;
import java.security.cert.X509Certificate;
import java.time.Duration;
import java.util.List;
import java.util.Optional;
import java.util.OptionalLong;
import java.util.concurrent.TimeUnit;
import java.util.function.Predicate;
import java.util.stream.Stream;

/** Admits nodes on the leader, using {@link LeaderVoters} and {@link LeaderCertificates}. */
public final class LeaderAdmission implements Admission {
  private static final Logger LOG = System.getLogger(LeaderAdmission.class.getName());
  private static final long EXPIRY_CHECK_NANOS = TimeUnit.HOURS.toNanos(1);
  private static final Duration TIMEOUT = Duration.ofSeconds(3);

  private final AdmittingNode runtime;
  private final LeaderVoters leaderVoters;
  private final LeaderCertificates certificates;
  private long checkedNanos = System.nanoTime() - EXPIRY_CHECK_NANOS;

  public LeaderAdmission(AdmittingNode runtime) {
    this.runtime = runtime;
    this.leaderVoters = new LeaderVoters(runtime.current());
    this.certificates =
        new LeaderCertificates(runtime.current(), runtime.clock(), runtime.externalCa());
  }

  @Override
  public RootAnswer root() {
    // Prefer the state: in a CA rotation the join tokens have the new root before the files do.
    return new RootAnswer(
        runtime
            .current()
            .localState()
            .flatMap(ClusterState::cluster)
            .map(cluster -> cluster.bookkeeping().caCertPem())
            .or(() -> runtime.credentials().map(NodeCredentials::root))
            .orElseThrow(() -> RejectedException.unavailable("This node is not part of a swarm")));
  }

  @Override
  public JoinGrant join(JoinRequest request, String peer) {
    ClusterState state = runtime.current().read();
    Cluster cluster = cluster(state);
    Role role =
        JoinToken.roleOf(request.token(), tokens(cluster))
            .orElseThrow(() -> new RejectedException(JoinToken.REFUSED));
    Release.refusal("the joining node", UnsaidVersions.of(request))
        .ifPresent(why -> {
          throw new RejectedException(Rejection.failedPrecondition(why));
        });
    Predicate<X509Certificate> sameKey = SameKey.as(request.certificateRequest());
    NodeId id = alreadyAdmitted(state, sameKey, role).orElseGet(LeaderAdmission::newNodeId);
    String certificate = certificates.sign(cluster, request.certificateRequest(), id, role);
    String addr = withDefaultHost(request.addr(), peer);
    Optional<String> raftAddr =
        role == Role.MANAGER
            ? Optional.of(withDefaultHost(request.raftAddr(), peer))
            : Optional.empty();
    Stream.concat(Stream.of(addr), raftAddr.stream())
        .filter(text -> role == Role.MANAGER || !text.isEmpty())
        .forEach(LeaderAdmission::requireAddress);
    MixedAddresses.joinRefusal(state, role, peer, addr, request.dataPathAddr())
        .ifPresent(why -> {
          throw new RejectedException(why);
        });
    raftAddr.ifPresent(raft -> requireReachable(List.of(addr, raft), request));
    NewNode joining =
        new NewNode(
            id,
            role,
            request.availability().orElse(Availability.ACTIVE),
            certificate,
            NodeDescription.EMPTY,
            addr,
            raftAddr);
    Admitted admitted =
        runtime
            .current()
            .submit(
                RootCommands.ifCaUnchanged(
                    cluster,
                    UpgradeRule.ifUpgraded(request.version(), admitOnce(joining, sameKey))));
    ManagerList managerList = ManagerList.of(runtime.current().stale());
    return new JoinGrant(
        id,
        cluster.id(),
        role,
        certificate + cluster.bookkeeping().intermediates(),
        addr,
        epoch(),
        managerList.managers(),
        admitted
            .raftId()
            .map(raftId -> new RaftMembership(raftId, leaderVoters.currentVoters(managerList))),
        admitted.raftId().map(_ -> LockSetting.of(cluster)));
  }

  /** Rejects an unreachable manager, which would stay listed but never become a voter. */
  private static void requireReachable(List<String> addresses, JoinRequest request) {
    for (String address : addresses) {
      request
          .greeting()
          .ifPresent(
              greeting -> ReachabilityCheck.require(address, greeting, request.patienceMillis()));
    }
  }

  /** Admits the node at most once: a timed-out request may still run alongside its retry. */
  private Command<Admitted> admitOnce(NewNode joining, Predicate<X509Certificate> sameKey) {
    return (draft, context) ->
        alreadyAdmitted(draft.state(), sameKey, joining.role())
                .orElse(joining.id())
                .equals(joining.id())
            ? ClusterCommands.admit(joining).decide(draft, context)
            : Verdict.refused(Rejection.unavailable("this node has just been admitted: try again"));
  }

  /** Finds the node already admitted with this key, in case the first response was lost. */
  private Optional<NodeId> alreadyAdmitted(
      ClusterState state, Predicate<X509Certificate> sameKey, Role role) {
    return state.nodes().stream()
        .filter(node -> node.bookkeeping().observedRole() == role)
        .filter(node -> runtime.issuedTo(node).newest().filter(sameKey).isPresent())
        .map(Node::id)
        .findFirst();
  }

  private static NodeId newNodeId() {
    return new NodeId(LeaderContext.randomId());
  }

  /** Completes an address that has no host with the source address of the connection. */
  private static String withDefaultHost(Optional<String> requested, String peer) {
    String text = requested.orElse("");
    return text.startsWith(":") ? (peer.contains(":") ? "[" + peer + "]" : peer) + text : text;
  }

  @Override
  public RenewGrant renew(NodeId id, RenewRequest request) {
    ClusterState state = runtime.current().read();
    Cluster cluster = cluster(state);
    Node node = LeaderVoters.node(state, id);
    request.raftAddr().ifPresent(LeaderAdmission::requireAddress);
    String certificate = certificates.renew(state, node, request, runtime::isOwnCertificate);
    ManagerList managerList = ManagerList.of(runtime.current().stale());
    return new RenewGrant(
        node.role(),
        certificate + cluster.bookkeeping().intermediates(),
        cluster.bookkeeping().caCertPem(),
        epoch(),
        managerList.managers(),
        node.bookkeeping()
            .raftId()
            .map(raftId -> new RaftMembership(raftId, leaderVoters.currentVoters(managerList))),
        node.bookkeeping().raftId().map(_ -> LockSetting.of(cluster)),
        OptionalLong.of(node.bookkeeping().demotedEpoch().orElse(0)));
  }

  /** On the leader, records hourly which nodes' certificates have expired. Not thread-safe. */
  public void recordExpired() {
    long now = System.nanoTime();
    if (runtime.current().thisNodeLeads() && now - checkedNanos >= EXPIRY_CHECK_NANOS) {
      checkedNanos = now;
      try {
        certificates.recordExpired(runtime::issuedTo);
      } catch (RejectedException e) {
        LOG.log(Level.DEBUG, "cannot check for expired certificates, retrying later", e);
      }
    }
  }

  @Override
  public EpochStatus epochStatus(Optional<NodeId> caller) {
    return runtime.epochStatus(self(), caller);
  }

  private Epoch epoch() {
    return self().epoch();
  }

  private NodeIdentity self() {
    return runtime
        .identity()
        .orElseThrow(() -> RejectedException.unavailable("This node is not part of a swarm"));
  }

  @Override
  public void updateAddresses(NodeId manager, AddressChange listeners) {
    requireAddress(listeners.addr());
    requireAddress(listeners.raftAddr());
    if (runtime.identity().filter(self -> self.nodeId().equals(manager)).isEmpty()) {
      whyUnreachable(manager, listeners.addr())
          .ifPresent(why -> {
            throw RejectedException.badParameter(
                "manager " + manager + " is not reachable at " + listeners.addr() + ": " + why);
          });
    }
    runtime
        .current()
        .submit(
            RoleCommands.updateAddresses(
                manager,
                Addressing.host(listeners.addr()),
                listeners.addr(),
                listeners.raftAddr()));
  }

  /** Validates an address before it is stored, shown, and sent to every node. */
  private static void requireAddress(String text) {
    if (HostAndPort.parse(text).filter(HostAndPort::isWellFormed).isEmpty()) {
      throw RejectedException.badParameter("expected HOST:PORT, got " + ReportLimits.text(text));
    }
  }

  private Optional<String> whyUnreachable(NodeId manager, String address) {
    try {
      return new JoinClient(runtime.clock(), TIMEOUT)
          .whyUnreachable(runtime.currentTls(), manager, address);
    } catch (InterruptedException _) {
      Thread.currentThread().interrupt();
      return Optional.of("interrupted");
    }
  }

  @Override
  public void joinVoters(NodeId manager) {
    leaderVoters.addVoter(manager);
  }

  @Override
  public RaftMembership readmit(NodeId manager) {
    return leaderVoters.readmit(manager);
  }

  @Override
  public void leaveVoters(NodeId manager) {
    leaderVoters.removeVoter(manager);
  }

  private static Cluster cluster(ClusterState state) {
    return state
        .cluster()
        .orElseThrow(() -> RejectedException.unavailable("the swarm is still being initialized"));
  }

  private static JoinTokens tokens(Cluster cluster) {
    return new JoinTokens(
        cluster.bookkeeping().workerToken(), cluster.bookkeeping().managerToken());
  }
}

package dev.waggle.manager.app.membership;

import dev.waggle.manager.adapter.node.Addresses;
import dev.waggle.manager.adapter.node.Addressing;
import dev.waggle.manager.adapter.security.ExternalRoot;
import dev.waggle.manager.adapter.security.Identity;
import dev.waggle.manager.adapter.security.NodeCertificate;
import dev.waggle.manager.adapter.security.NodeKey;
import dev.waggle.manager.adapter.security.RestoreClient;
import dev.waggle.manager.adapter.security.Roots;
import dev.waggle.manager.app.backup.OldSwarm;
import dev.waggle.manager.app.manager.LeaderContext;
import dev.waggle.manager.core.membership.backup.Rehearsal;
import dev.waggle.manager.core.membership.backup.RestoredState;
import dev.waggle.manager.core.membership.cluster.EpochRule;
import dev.waggle.manager.core.membership.cluster.NewNode;
import dev.waggle.manager.core.membership.lifecycle.ManagerList;
import dev.waggle.manager.core.membership.lifecycle.NodeAction.Install;
import dev.waggle.manager.core.membership.lifecycle.NodeRequest;
import dev.waggle.manager.core.reading.lists.ImageList;
import dev.waggle.manager.core.state.ClusterState;
import dev.waggle.manager.core.state.decision.DecisionContext;
import dev.waggle.manager.core.state.decision.RejectedException;
import dev.waggle.model.api.RestoreReport;
import dev.waggle.model.api.RestoreRequest;
import dev.waggle.model.api.SwarmInitRequest;
import dev.waggle.model.id.ClusterId;
import dev.waggle.model.id.NodeId;
import dev.waggle.model.meta.Extra;
import dev.waggle.model.object.Cluster;
import dev.waggle.model.object.node.NodeDescription;
import dev.waggle.model.spec.Availability;
import dev.waggle.model.spec.Role;
import dev.waggle.model.spec.cluster.CaConfig;
import dev.waggle.protocol.Epoch;
import dev.waggle.protocol.LockSetting;
import dev.waggle.protocol.NodeCredentials;
import dev.waggle.protocol.NodeIdentity;
import dev.waggle.protocol.NodeIdentity.Listeners;
import dev.waggle.protocol.NodeIdentity.Stage;
import dev.waggle.protocol.RaftMembership;
import java.util.List;
import java.util.Optional;
import java.util.Set;

/** Checks that the swarm of a backup no longer runs, and prepares the restored swarm's state. */
final class RestoreRequests {
  private static final String LOOPBACK = "127.0.0.1";

  private final NodeRuntime runtime;
  private final NodeAddresses addresses;
  private final ManagerPoll poll;

  /** The request for the lifecycle, and the report to return if it succeeds. */
  record Prepared(NodeRequest.CreateSwarm request, RestoreReport report) {}

  RestoreRequests(NodeRuntime runtime, NodeAddresses addresses, ManagerPoll poll) {
    this.runtime = runtime;
    this.addresses = addresses;
    this.poll = poll;
  }

  Prepared restore(RestoredState restored, RestoreRequest request) throws InterruptedException {
    ClusterState backup = restored.backup();
    Listeners listeners = listeners(request.listenAddr(), request.advertiseAddr(), request);
    NodeId id =
        restored
            .managerAt(listeners.advertise())
            .orElseGet(() -> new NodeId(LeaderContext.randomId()));
    NodeCredentials credentials = credentials(backup.cluster().orElseThrow(), id, request);
    OldSwarm old =
        new OldSwarm(backup, id, new RestoreClient(runtime.tls(NodeCertificate.of(credentials))));
    refuseIf(old.refusal());
    refuseIf(EpochRule.lockedRefusal(poll.findLocked(old.listening(), true).keySet()));
    Optional<String> mayBeRunning = old.whyMayBeRunning();
    refuseIf(request.force() ? Optional.empty() : mayBeRunning);
    Epoch epoch =
        runtime.facts().freshEpoch(restored.epoch(old.epochs(), runtime.clock().instant()));
    ClusterState state =
        restored.withManager(
            node(backup, id, credentials, listeners),
            epoch.count(),
            old.alive(),
            context(backup, id));
    return new Prepared(
        createRequest(identity(state, id, epoch, listeners), credentials, state),
        report(state, listeners, old.nodeResults()));
  }

  private static void refuseIf(Optional<String> why) {
    if (why.isPresent()) {
      throw RejectedException.conflict(why.get());
    }
  }

  /** Prepares a trial restore, which contacts no node and by default listens on loopback only. */
  Prepared rehearse(RestoredState real, RestoreRequest request) {
    Listeners listeners = onLoopback(request);
    NodeId id = new NodeId(LeaderContext.randomId());
    DecisionContext context = context(real.backup(), id);
    Rehearsal rehearsal =
        new Rehearsal(
            new ClusterId(LeaderContext.randomId()),
            new Roots(runtime.clock()).initialRoot(CaConfig.DEFAULT));
    RestoredState copy = rehearsal.detach(real, context);
    NodeCredentials credentials = credentials(copy.backup().cluster().orElseThrow(), id, request);
    Epoch epoch = runtime.facts().freshEpoch(copy.epoch(List.of(), context.wallClock()));
    NewNode self = node(copy.backup(), id, credentials, listeners);
    ClusterState state =
        Rehearsal.mark(copy.withManager(self, epoch.count(), Set.of(), context), id, context);
    List<RestoreReport.Found> nodes =
        real.backup().nodes().stream()
            .map(node ->
                new RestoreReport.Found(
                    node.id(),
                    node.hostname(),
                    node.role() == Role.MANAGER,
                    Optional.of(Rehearsal.NODE_MESSAGE)))
            .toList();
    return new Prepared(
        createRequest(
            identity(state, id, epoch, listeners).withRehearsal(true), credentials, state),
        report(state, listeners, nodes));
  }

  /** Keeps the node's configured port, so that a rehearsal can run beside a real node. */
  private Listeners onLoopback(RestoreRequest request) {
    Optional<String> advertise = request.advertiseAddr().or(() -> Optional.of(LOOPBACK));
    Listeners initial = listeners(request.listenAddr(), advertise, request);
    String listen = request.listenAddr().orElse(Addressing.withHost(initial.listen(), LOOPBACK));
    return listeners(Optional.of(listen), advertise, request);
  }

  private static DecisionContext context(ClusterState backup, NodeId self) {
    return LeaderContext.now(backup.clusterMillis(), self);
  }

  private static NewNode node(
      ClusterState backup, NodeId id, NodeCredentials credentials, Listeners listeners) {
    // The state lists only the leaf certificate, without intermediates.
    String certificate = credentials.certificate();
    String leaf =
        certificate.substring(
            0,
            certificate.length()
                - backup.cluster().orElseThrow().bookkeeping().intermediates().length());
    return new NewNode(
        id,
        Role.MANAGER,
        Availability.ACTIVE,
        leaf,
        NodeDescription.EMPTY,
        listeners.advertise(),
        Optional.of(listeners.raft()));
  }

  private static RestoreReport report(
      ClusterState state, Listeners listeners, List<RestoreReport.Found> nodes) {
    return new RestoreReport(
        listeners.advertise(),
        state.services().size(),
        state.secrets().size(),
        state.configs().size(),
        state.cluster().orElseThrow().spec().autoLockManagers(),
        nodes,
        ImageList.of(state).stream()
            .filter(image -> !image.services().isEmpty() || !image.stacks().isEmpty())
            .toList());
  }

  private Listeners listeners(
      Optional<String> listen, Optional<String> advertise, RestoreRequest request) {
    return addresses.forInit(
        new SwarmInitRequest(
            listen.or(() -> Optional.of(Addresses.DEFAULT_LISTEN)),
            advertise,
            request.dataPathAddr(),
            Optional.empty(),
            Optional.empty(),
            Optional.empty(),
            Optional.empty(),
            Optional.empty(),
            Optional.empty(),
            Optional.empty(),
            Extra.NONE));
  }

  /** Has the CA sign a new key. A backup holds no node keys, so its age does not matter. */
  private NodeCredentials credentials(Cluster cluster, NodeId id, RestoreRequest request) {
    NodeKey key = NodeKey.generate();
    Cluster.Bookkeeping stored = cluster.bookkeeping();
    ExternalRoot root = ExternalRoot.of(stored.signerCertPem(), cluster);
    try {
      String certificate =
          new Roots(runtime.clock())
              .signFirstManager(
                  root.withUrls(request.externalCa().map(List::of).orElse(root.urls())),
                  stored.signerKeyPem(),
                  key,
                  new Identity(id, Role.MANAGER, cluster.id()),
                  cluster.spec().nodeCertExpiry());
      return new NodeCredentials(
          certificate + stored.intermediates(), key.pem(), stored.caCertPem());
    } catch (RejectedException e) {
      throw RejectedException.unavailable(
          e.rejection().message()
              + ". A restore needs a CA of the swarm's root that asks for no client certificate: start it, or name another with --external-ca URL");
    }
  }

  private static NodeIdentity identity(
      ClusterState state, NodeId id, Epoch epoch, Listeners listeners) {
    ManagerList managerList = ManagerList.of(state);
    return new NodeIdentity(
        NodeIdentity.FORMAT,
        id,
        state.cluster().orElseThrow().id(),
        Role.MANAGER,
        Stage.ISSUED,
        epoch,
        managerList.managers(),
        Optional.of(
            new RaftMembership(managerList.voters().getFirst().raftId(), managerList.voters())),
        listeners,
        NodeIdentity.DiskIdentity.NONE);
  }

  private static NodeRequest.CreateSwarm createRequest(
      NodeIdentity identity, NodeCredentials credentials, ClusterState state) {
    Install install =
        new Install(identity, credentials, LockSetting.of(state.cluster().orElseThrow()));
    return new NodeRequest.CreateSwarm(install, Optional.of(state), List.of());
  }
}

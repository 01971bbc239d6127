package dev.waggle.manager.app.membership;

import dev.waggle.dispatch.Epoch;
import dev.waggle.dispatch.LockSetting;
import dev.waggle.dispatch.NodeIdentity;
import dev.waggle.dispatch.NodeIdentity.Listeners;
import dev.waggle.dispatch.NodeIdentity.Stage;
import dev.waggle.dispatch.RaftSeat;
import dev.waggle.manager.adapter.node.Addresses;
import dev.waggle.manager.adapter.node.Addressing;
import dev.waggle.manager.adapter.node.NodeHome;
import dev.waggle.manager.adapter.raft.EntryCodec;
import dev.waggle.manager.adapter.raft.disk.ChecksummedLog;
import dev.waggle.manager.adapter.raft.disk.DirectoryFiles;
import dev.waggle.manager.adapter.raft.disk.LogCipher;
import dev.waggle.manager.adapter.security.NodeCertificate;
import dev.waggle.manager.adapter.security.NodeKey;
import dev.waggle.manager.adapter.security.RestoreClient;
import dev.waggle.manager.adapter.security.Roots;
import dev.waggle.manager.app.backup.OldSwarm;
import dev.waggle.manager.app.manager.LeaderContext;
import dev.waggle.manager.core.backup.Rehearsal;
import dev.waggle.manager.core.backup.RestoredState;
import dev.waggle.manager.core.cluster.NewNode;
import dev.waggle.manager.core.decision.DecisionContext;
import dev.waggle.manager.core.decision.RejectedException;
import dev.waggle.manager.core.raft.StoredSnapshot;
import dev.waggle.manager.core.state.ClusterState;
import dev.waggle.manager.core.state.Rejection;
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
import dev.waggle.node.NodeCredentials;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.util.List;
import java.util.Optional;
import java.util.Set;

/**
 * {@code waggle restore}: a log that begins with the backup's state, in a new epoch. On disk it is
 * like the founding of a swarm, so {@link SwarmInit#resume} completes or undoes it after a kill.
 */
final class SwarmRestore {
  private static final String LOOPBACK = "127.0.0.1";

  private final NodeRuntime runtime;
  private final NodeAddresses addresses;
  private final SoleLeadership leadership;

  SwarmRestore(NodeRuntime runtime, NodeAddresses addresses, SoleLeadership leadership) {
    this.runtime = runtime;
    this.addresses = addresses;
    this.leadership = leadership;
  }

  /** When anything fails the node is in no swarm, as before. */
  RestoreReport restore(RestoredState restored, RestoreRequest request) {
    ClusterState backup = restored.backup();
    Listeners doors = doors(request.listenAddr(), request.advertiseAddr(), request);
    NodeId id =
        restored.managerAt(doors.advertise()).orElseGet(() -> new NodeId(LeaderContext.randomId()));
    NodeCredentials credentials = credentials(backup.cluster().orElseThrow(), id);
    OldSwarm old =
        new OldSwarm(backup, id, new RestoreClient(runtime.tls(NodeCertificate.of(credentials))));
    Optional<String> refusal =
        old.refusal()
            .or(() -> ManagerLock.forbidForce(old.listening()))
            .or(() -> old.doubt().filter(any -> !request.force()));
    if (refusal.isPresent()) {
      throw new RejectedException(Rejection.conflict(refusal.get()));
    }
    Epoch epoch = SwarmInit.epoch(restored.epoch(old.epochs(), runtime.clock().instant()));
    ClusterState state =
        restored.with(
            node(backup, id, credentials, doors), epoch.count(), old.alive(), context(backup, id));
    install(identity(state, id, epoch, doors), credentials, state);
    return report(state, doors, old.found());
  }

  /** It asks nobody, and by default listens on loopback only. */
  RestoreReport rehearse(RestoredState real, RestoreRequest request) {
    Listeners doors = onLoopback(request);
    NodeId id = new NodeId(LeaderContext.randomId());
    DecisionContext context = context(real.backup(), id);
    Rehearsal rehearsal =
        new Rehearsal(
            new ClusterId(LeaderContext.randomId()),
            SwarmInit.stored(new Roots(runtime.clock()).first(CaConfig.DEFAULT)));
    RestoredState copy = rehearsal.detach(real, context);
    NodeCredentials credentials = credentials(copy.backup().cluster().orElseThrow(), id);
    Epoch epoch = SwarmInit.epoch(copy.epoch(List.of(), context.wallClock()));
    NewNode self = node(copy.backup(), id, credentials, doors);
    ClusterState state =
        Rehearsal.mark(copy.with(self, epoch.count(), Set.of(), context), id, context);
    install(identity(state, id, epoch, doors).withRehearsal(true), credentials, state);
    return report(
        state,
        doors,
        real.backup().nodes().stream()
            .map(
                node ->
                    new RestoreReport.Found(
                        node.id(),
                        node.hostname(),
                        node.role() == Role.MANAGER,
                        Optional.of(Rehearsal.NOT_CALLED)))
            .toList());
  }

  /** With the node's own port, so that it can run beside a real node. */
  private Listeners onLoopback(RestoreRequest request) {
    Optional<String> advertise = request.advertiseAddr().or(() -> Optional.of(LOOPBACK));
    Listeners asked = doors(request.listenAddr(), advertise, request);
    String listen = request.listenAddr().orElse(Addressing.withHost(asked.listen(), LOOPBACK));
    return doors(Optional.of(listen), advertise, request);
  }

  private static DecisionContext context(ClusterState backup, NodeId self) {
    return LeaderContext.now(backup.clusterMillis(), self);
  }

  private static NewNode node(
      ClusterState backup, NodeId id, NodeCredentials credentials, Listeners doors) {
    // The state lists a node's own certificate, without those that link it to a root.
    String certificate = credentials.certificate();
    String own =
        certificate.substring(
            0,
            certificate.length() - backup.cluster().orElseThrow().bookkeeping().links().length());
    return new NewNode(
        id,
        Role.MANAGER,
        Availability.ACTIVE,
        own,
        NodeDescription.EMPTY,
        doors.advertise(),
        Optional.of(doors.raft()));
  }

  private static RestoreReport report(
      ClusterState state, Listeners doors, List<RestoreReport.Found> nodes) {
    return new RestoreReport(
        doors.advertise(),
        state.services().size(),
        state.secrets().size(),
        state.configs().size(),
        state.cluster().orElseThrow().spec().autoLockManagers(),
        nodes);
  }

  private Listeners doors(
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

  /** A backup holds no node's key, so its age does not matter: the CA signs a new one. */
  private NodeCredentials credentials(Cluster cluster, NodeId id) {
    NodeKey key = NodeKey.generate();
    String certificate =
        new LeaderCertificates(runtime.current(), runtime.clock())
            .sign(cluster, key.request(), id, Role.MANAGER);
    return new NodeCredentials(
        certificate + cluster.bookkeeping().links(), key.pem(), cluster.bookkeeping().caCertPem());
  }

  private static NodeIdentity identity(
      ClusterState state, NodeId id, Epoch epoch, Listeners doors) {
    Roster roster = Roster.of(state);
    return new NodeIdentity(
        NodeIdentity.FORMAT,
        id,
        state.cluster().orElseThrow().id(),
        Role.MANAGER,
        Stage.ISSUED,
        epoch,
        roster.managers(),
        Optional.of(new RaftSeat(roster.voters().get(0).raftId(), roster.voters())),
        doors,
        NodeIdentity.Place.NONE);
  }

  private void install(NodeIdentity identity, NodeCredentials credentials, ClusterState state) {
    try {
      runtime.home().install(identity, credentials, LockSetting.of(state.cluster().orElseThrow()));
      runtime.done(Step.IDENTITY_KEPT);
      writeLog(identity.seat().orElseThrow().raftId(), state);
      runtime.done(Step.CLUSTER_WRITTEN);
      runtime.open(identity);
      leadership.await();
      runtime.settled(identity);
    } catch (RuntimeException e) {
      runtime.closeParts();
      runtime.home().wipe();
      throw e;
    }
  }

  private void writeLog(String raftId, ClusterState state) {
    NodeHome home = runtime.home();
    LogCipher cipher = ManagerStart.cipher(home);
    try (ChecksummedLog log =
        ChecksummedLog.open(DirectoryFiles.open(home.raftDirectory()), cipher)) {
      log.vote(state.appliedTerm(), Optional.empty());
      log.install(
          new StoredSnapshot(
              state.appliedIndex(),
              state.appliedTerm(),
              List.of(raftId),
              () -> EntryCodec.encode(state.snapshot())));
    } catch (IOException e) {
      throw new UncheckedIOException("cannot write the Raft log in " + home.raftDirectory(), e);
    }
  }
}

package dev.waggle.manager.app.membership;

import dev.waggle.dispatch.Epoch;
import dev.waggle.dispatch.Fence;
import dev.waggle.dispatch.ManagerAddress;
import dev.waggle.dispatch.NodeIdentity;
import dev.waggle.dispatch.NodeIdentity.Listeners;
import dev.waggle.dispatch.NodeIdentity.Stage;
import dev.waggle.dispatch.RaftSeat;
import dev.waggle.manager.adapter.node.LogBackup;
import dev.waggle.manager.core.cluster.LocalSwarm;
import dev.waggle.manager.core.cluster.Rehearsals;
import dev.waggle.manager.core.cluster.RoleCommands;
import dev.waggle.manager.core.decision.RejectedException;
import dev.waggle.manager.core.state.ClusterState;
import dev.waggle.manager.core.state.Rejection;
import dev.waggle.model.api.SwarmInitRequest;
import dev.waggle.model.id.NodeId;
import dev.waggle.node.AgentDirectory;
import java.util.List;
import java.util.Optional;

/**
 * {@code swarm init --force-new-cluster}: the swarm continues from this manager's data alone and
 * keeps all of it. The new epoch has a higher number than any that this manager has seen.
 */
final class ForceNewCluster {
  private final NodeRuntime runtime;
  private final NodeAddresses addresses;
  private final SoleLeadership leadership;
  private final Others others;
  private final LogBackup backup;

  /** The managers that can be reached. */
  interface Others {
    /** Why the swarm must not be made anew from this node's data; empty if it may. */
    Optional<String> forbid(NodeIdentity self) throws InterruptedException;
  }

  ForceNewCluster(
      NodeRuntime runtime, NodeAddresses addresses, SoleLeadership leadership, Others others) {
    this.runtime = runtime;
    this.addresses = addresses;
    this.leadership = leadership;
    this.others = others;
    this.backup = new LogBackup(runtime.home().raftDirectory());
  }

  /**
   * Begins the next epoch; a second time after a failure, the same one.
   *
   * @throws RejectedException 503 in Docker's words on a worker; also if another manager has a
   *     leader or newer data. Nothing has changed then
   */
  NodeId force(NodeIdentity self, SwarmInitRequest request) {
    RaftSeat seat =
        self.seat()
            .orElseThrow(
                () -> new RejectedException(Rejection.unavailable(LocalSwarm.WORKER_CANNOT_TELL)));
    if (self.rehearsal()) {
      throw new RejectedException(Rehearsals.refusal("it cannot become the real swarm"));
    }
    requireNobodyBetter(self);
    requireWholeLog();
    Listeners doors =
        request.advertiseAddr().orElse("").isEmpty()
            ? addresses.now(self)
            : addresses.forInit(request);
    RaftSeat alone = seat.withVoters(List.of(new RaftSeat.Voter(seat.raftId(), doors.raft())));
    NodeIdentity next =
        self.withEpoch(self.stage() == Stage.FORCING ? self.epoch() : above(self))
            .withStage(Stage.FORCING)
            .withListeners(doors)
            .withManagers(List.of(new ManagerAddress(self.nodeId(), doors.advertise())))
            .withSeat(alone);
    runtime.closePartsToBecome(next);
    backup.keep(self);
    write(next);
    runtime.done(Step.EPOCH_KEPT);
    resume(next);
    return next.nodeId();
  }

  /** A full disk gets back the room that the copy took. */
  private void write(NodeIdentity next) {
    try {
      runtime.replaced(next);
    } catch (RuntimeException e) {
      if (runtime.home().identity().filter(ForceNewCluster::isUnfinished).isEmpty()) {
        backup.drop();
      }
      throw e;
    }
  }

  /** What the others may have is given up by name, before anything is changed. */
  private void requireWholeLog() {
    if (runtime.current().hasDamagedLog()) {
      throw new RejectedException(
          Rejection.unavailable(
              ("The last entry in this manager's Raft log is damaged: nothing was changed. "
                      + runtime.current().whyNoLeader())
                  .strip()));
    }
  }

  private void requireNobodyBetter(NodeIdentity self) {
    try {
      others
          .forbid(self)
          .ifPresent(
              why -> {
                throw new RejectedException(Rejection.failedPrecondition(why));
              });
    } catch (InterruptedException e) {
      Thread.currentThread().interrupt();
      throw new IllegalStateException("interrupted while querying the other managers", e);
    }
  }

  private Epoch above(NodeIdentity self) {
    long apart = self.notOurs().stream().mapToLong(Epoch::count).max().orElse(0);
    long mine = Math.max(self.epoch().count(), apart);
    long written =
        runtime
            .current()
            .known()
            .flatMap(ClusterState::cluster)
            .map(cluster -> cluster.bookkeeping().epoch())
            .orElse(0L);
    // Without a leader this node's agent could not report a later epoch that it has followed.
    long followed =
        new AgentDirectory(runtime.home().directory())
            .fence()
            .filter(held -> held.swarm().equals(self.clusterId()))
            .map(Fence::epoch)
            .orElse(0L);
    long heard = Math.max(followed, runtime.current().highestEpoch());
    return SwarmInit.epoch(Math.max(mine, Math.max(written, heard)) + 1);
  }

  /**
   * Ends what was begun: each step may be repeated. What fails is as if it had never been: others
   * are let in once the first entry is committed, and log and identity are what they were.
   */
  void resume(NodeIdentity forced) {
    try {
      carryOut(forced);
    } catch (RuntimeException e) {
      if (!Thread.currentThread().isInterrupted()) { // else this process ends: the next goes on
        runtime.closeParts();
        backup.restore().ifPresent(runtime.home()::save);
        backup.drop();
      }
      throw e;
    }
    settle(forced);
  }

  /**
   * Others know of it: there is no way back. Until that is on the disk nobody may join, for the
   * next start would begin once more, without them; the node tries again by itself.
   */
  private void settle(NodeIdentity forced) {
    try {
      backup.drop();
      runtime.settled(runtime.home().identity().orElse(forced));
    } catch (RuntimeException e) {
      runtime.closePartsToBecome(forced);
      throw e;
    }
  }

  private void carryOut(NodeIdentity forced) {
    if (backup.isBeingPutBack()) { // what is there of the log may be cut
      throw new IllegalStateException(
          "this node stopped while it was undoing a failed --force-new-cluster: try again");
    }
    runtime.open(forced);
    leadership.decide(
        RoleCommands.forced(
            forced.nodeId(),
            forced.epoch().count(),
            forced.listeners().advertise(),
            new RaftSeat.Voter(forced.seat().orElseThrow().raftId(), forced.listeners().raft())));
    runtime.done(Step.EPOCH_WRITTEN);
    runtime.letIn();
  }

  static boolean isUnfinished(NodeIdentity identity) {
    return identity.stage() == Stage.FORCING && identity.seat().isPresent();
  }
}
